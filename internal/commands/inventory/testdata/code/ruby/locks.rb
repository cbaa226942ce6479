require "redlock"
require "redis"

class Locks
  def right
    lock_manager = Redlock::Client.new(["redis://127.0.0.1:6379"])
    lock_manager.lock("resource_key", 2000) do |locked|
      work if locked
    end
  end

  def pay(order)
    Order.transaction do
      Order.with_advisory_lock("pay:#{order.id}") do
        work
      end
    end
  end

  # The last expression is the result.
  def lock(token)
    redis.set("lock:job", token, nx: true, ex: 30)
  end

  def unlock
    redis.del("lock:job")
  end

  def lock_careless(token)
    redis.set("lock:careless", token, nx: true)
    work
  end

  def cache(id, value)
    redis.set("cache:#{id}", value, nx: true)
  end
end

class WithoutBrackets
  def acquire_lock(key)
    $redis.set key, 1, nx: true, ex: 60
  end

  def forever_lock
    return unless $redis.setnx "lock:forever", 1
    work
    $redis.del "lock:forever"
  end

  def refresh
    lock_key = "refresh"
    return unless Rails.cache.write(lock_key, true, unless_exist: true, expires_in: 60)
    work
  end

  def import
    Order.with_advisory_lock "import" do
      work
    end
  end
end

class Job
  sidekiq_options queue: :low, lock: :until_executed
end
