suite: locks
about: the locks of this repository
scenarios:
  - redsync-single/*    # the library redsync with one Redis server
  # - my-lock.yaml      # a file next to this one
searches:
  - lock: redsync@4.18.1            # the version that you ship; chaos list shows the other libraries
    clock: virtual                  # fails the job on a machine that cannot try wrong clocks
    depth: 1
    only: [contention, waiter]      # without this key, it tries all situations and takes minutes
    accept: accepted-bugs.txt
comparisons:
  - {locks: [single, redlock], on: sim}
