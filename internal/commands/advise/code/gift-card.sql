-- gift-card.sql, for PostgreSQL
CREATE TABLE cards (id bigint PRIMARY KEY, balance bigint NOT NULL);
CREATE TABLE purchases (id bigint PRIMARY KEY, card_id bigint NOT NULL, cents bigint NOT NULL CHECK (cents > 0));
-- Create each card with its balance: INSERT INTO cards VALUES (7, 5000);
-- Returns 'paid', 'already paid' or 'refused'. To pay purchase 42 with card 7: SELECT pay(42, 7, 1000);
CREATE FUNCTION pay(purchase bigint, card bigint, price bigint) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO purchases VALUES (purchase, card, price) ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN RETURN 'already paid'; END IF;
  UPDATE cards SET balance = balance - price WHERE id = card AND balance >= price;
  IF FOUND THEN RETURN 'paid'; END IF;
  DELETE FROM purchases WHERE id = purchase;
  RETURN 'refused';
END $$;
