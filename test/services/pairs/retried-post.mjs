/**
 * Gateways pass payments on to the primary, and retry after a timeout.
 * Bug: a retry has no idempotency key. If only the response was late or lost, as in a pause or a crash, the payment counts twice.
 */

import { randomUUID } from "node:crypto";
import express from "express";
import { isPrimary, isRepaired, openLog, port, primary } from "../kit.mjs";

const app = express().use(express.json());

if (isPrimary) {
  const totals = new Map();
  const keys = new Set();
  const payments = openLog(({ path, amount, key }) => {
    totals.set(path, (totals.get(path) ?? 0) + amount);
    if (key !== undefined) keys.add(key);
  });
  app.get("/counters/:id", ({ path }, response) => response.json({ value: totals.get(path) ?? 0 }));
  app.post("/counters/:id", ({ path, body, headers: { "idempotency-key": key } }, response) => {
    if (!keys.has(key)) payments.append([{ path, amount: body.amount, key }]);
    response.status(204).end();
  });
} else {
  app.use(async ({ method, path, body }, response) => {
    const headers = { "content-type": "application/json", ...(isRepaired && { "idempotency-key": randomUUID() }) };
    for (let attempt = 1; attempt <= 3; attempt++) {
      try {
        const options = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(300) };
        const upstream = await fetch(`http://${primary}${path}`, options);
        const text = await upstream.text();
        return response.status(upstream.status).type("json").send(text);
      } catch (error) {
        console.error(`${method} ${path}, attempt ${attempt}: ${error.message}`);
      }
    }
    response.status(504).end();
  });
}

app.listen(port, () => console.log(`listening as ${isPrimary ? "the primary" : "a gateway"}`));
