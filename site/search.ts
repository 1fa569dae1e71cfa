/** Ranks the results of a search. VitePress sends these functions to the browser as text, so they can use nothing around them. */

import type { DefaultTheme } from "vitepress";

export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  miniSearch: {
    searchOptions: {
      // A section may lack some of the words, but then ranks far lower. Only `filter` sees a whole result before the sort.
      combineWith: "OR",
      filter: (result) => {
        result.score *= result.queryTerms.length ** 3;
        return true;
      },
      // A short word with one wrong letter is usually another word.
      fuzzy: (word) => (word.length > 5 ? 0.15 : false),
      // Words match as prefixes, so "linearizability" without its ending finds "linearizable".
      processTerm: (word) =>
        /^(what|is|are|an?|the|how|do|does|i|my|to|of|in|on|for|with|and)$/i.test(word)
          ? null
          : word.toLowerCase().replace(/(?<=\w{4})([sz]?(ability|able)|(?<![isuo])s)$/, ""),
      boostDocument: (address: string, word, section) => {
        const title = String(section?.["title"]).toLowerCase();
        if (address.includes("/docs/glossary.")) return title.startsWith(word) ? 40 : 8;
        if (address.includes("/docs/guide/")) return 6;
        if (/\/(docs\/labs|hardware)\//.test(address)) return 3;
        // In the generated reference, many types and members are named by common words, such as `term` or `leader`.
        const isFunction = String(section?.["titles"]).endsWith("Functions") && title === `${word}()`;
        if (address.includes("/site/api/")) return isFunction ? 3 : address.includes("/Related-types.") ? 0.02 : 0.1;
        return address.includes("/docs/reference/") ? 1 : 0.2;
      },
    },
  },
};
