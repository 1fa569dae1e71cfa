import { expect, test } from "vitest";
import { Texts } from "./texts.ts";

test("given one old text in use, then the texts after it are forgotten, except those that later rows can share", () => {
  const [source, film, copy] = [new Texts(), new Texts(), new Texts()];
  for (let number = 1; number <= 3_000; number += 1) source.numberOf(`text ${number}`, number);
  film.append(source.take());
  for (const atUs of [2_000, 4_000]) film.forgetBefore(atUs, [1]);
  copy.append(film.between(0, 4_000));
  const numbers = [1, 2, 2_000, source.numberOf("text 2001", 5_000)];
  for (const texts of [film, copy])
    expect(numbers.map((number) => texts.at(number))).toEqual(["text 1", null, null, "text 2001"]);
  film.forgetBefore(6_000, []);
  expect(film.at(1)).toBeNull();
});
