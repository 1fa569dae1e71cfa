/**
 * Gift cards, with a fraud check before each payment.
 * Bug: the balance is checked before an `await`, and charged after it. Concurrent payments overdraw a card, without any fault.
 */

import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { isRepaired, openLog, port } from "../kit.mjs";

const balances = new Map();
const balanceOf = (card) => balances.get(card) ?? 100;
const payments = openLog(({ card, amount }) => balances.set(card, balanceOf(card) - amount));

/** Stands for a request to another service. */
const checkForFraud = () => sleep(5);

const app = express().use(express.json());
app.get("/cards/:card", ({ params }, response) => response.json({ balance: balanceOf(params.card) }));
app.post("/cards/:card", async ({ params: { card }, body: { amount } }, response) => {
  if (amount > balanceOf(card)) return response.status(402).end();
  await checkForFraud();
  if (isRepaired && amount > balanceOf(card)) return response.status(402).end();
  payments.append([{ card, amount }]);
  console.log(`charged ${amount} to card ${card}, which leaves ${balanceOf(card)}`);
  response.status(204).end();
});
app.listen(port, () => console.log(`listening with ${balances.size} cards`));
