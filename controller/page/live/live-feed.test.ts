import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import type { Act } from "../../experiment/acts.ts";
import { Film } from "../film/film.ts";
import type { LivePart } from "../film/opened.ts";
import { LiveFeed } from "./live-feed.ts";
import { PagePerson } from "./page-person.ts";

function createFeed() {
  const film = new Film(parseBench("boards: 3", "bench.yaml"));
  const acts: Omit<Act, "atUs">[] = [];
  const recorder = { film, nowUs: 7_000_000, update: () => undefined };
  const person = new PagePerson(60_000);
  const feed = new LiveFeed({ recorder, notice: "It failed.", act: (act) => acts.push(act) }, person);
  const order = (path: string, body: unknown, id = feed.id) =>
    feed.receive({ path, headers: { "x-adrift-feed": id }, body: JSON.stringify(body) });
  return { feed, acts, person, order };
}

test("given an act, then it begins, and the answer says when", () => {
  const { acts, order } = createFeed();
  expect(order("/acts", { name: "cut", target: "pi-3" })).toEqual({ status: 200, content: "7000000" });
  expect(acts).toEqual([{ name: "cut", target: "pi-3" }]);
});

test("given the page of an earlier bench, then it neither sees this one nor acts on it", () => {
  const { feed, acts, order } = createFeed();
  const act = { name: "cut", target: "pi-3" };
  expect(order("/acts", act, "earlier").status).toBe(403);
  expect(feed.receive({ path: "/acts", headers: {}, body: JSON.stringify(act) }).status).toBe(403);
  expect(feed.respond("/film/earlier/1/0")?.status).toBe(403);
  expect(acts).toEqual([]);
});

test.each([
  ["/acts", { name: "explode", target: "pi-3" }, 400],
  ["/acts", { name: "cut", target: "x".repeat(2_000) }, 400],
  ["/answer", { request: "Pull it.", answer: "maybe" }, 400],
  ["/nothing", {}, 404],
])("given a malformed order to %s, then it is rejected", (path, body, status) => {
  const { acts, order } = createFeed();
  expect(order(path, body).status).toBe(status);
  expect(acts).toEqual([]);
});

test("given a request to a person, then the page shows it, and answers it", async () => {
  const { feed, person, order } = createFeed();
  const shown = (): LivePart => JSON.parse(String(feed.respond(`/film/${feed.id}/1/0`)?.content));
  person.isPresent = true;
  const task = { cable: "pi-3", to: "pull" } as const;
  const asked = person.ask("Pull it.", new AbortController().signal, task);
  expect(shown()).toMatchObject({ request: { text: "Pull it.", task }, notice: "It failed.", ended: null });
  expect(order("/answer", { request: "Pull another one.", answer: "entered" }).status).toBe(204);
  expect(shown().request, "an answer to another request").not.toBeNull();
  expect(order("/answer", { request: "Pull it.", answer: "declined" }).status).toBe(204);
  expect(await asked).toBe("declined");
  expect(shown().request).toBeNull();
});

describe("when the bench ends", () => {
  let nowMs = 0;
  beforeEach(() => void vi.spyOn(performance, "now").mockImplementation(() => nowMs));
  afterEach(() => void vi.restoreAllMocks());

  function ask(feed: LiveFeed, page: number): LivePart {
    return JSON.parse(String(feed.respond(`/film/${feed.id}/${page}/0`)?.content));
  }

  test("given two open pages, then the feed waits until both have received the end", async () => {
    const { feed } = createFeed();
    ask(feed, 1);
    ask(feed, 2);
    const ended = feed.end("The bench has ended.").then(() => "ended");
    expect(ask(feed, 1).ended).toBe("The bench has ended.");
    // Another feed, whose only page receives the end, shows that the first one has had time to end.
    const other = createFeed().feed;
    ask(other, 1);
    const otherEnded = other.end("").then(() => "waiting");
    ask(other, 1);
    expect(await Promise.race([ended, otherEnded])).toBe("waiting");
    expect(ask(feed, 2).ended).toBe("The bench has ended.");
    await ended;
  });

  test("given a page that was closed, then the feed stops waiting for it", async () => {
    const { feed } = createFeed();
    ask(feed, 1);
    const ended = feed.end("The bench has ended.");
    nowMs += 60_000;
    await expect(ended).resolves.toBeUndefined();
  });
});
