/** Corrects roles and labels in VitePress's theme, which nests controls in controls and has no options for them. */

import { basename } from "node:path";
import type { Plugin } from "vitepress";

const corrections: Readonly<Record<string, readonly (readonly [RegExp, string])[]>> = {
  "VPLocalSearchBox.vue": [
    [/role="button"[^>]+"localsearch-label"/, 'role="dialog" aria-modal="true" aria-label="Search"'],
    [/ aria-labelledby="localsearch-label"/, ' aria-label="Search"'],
    // The link itself becomes the option.
    [/(:id="'localsearch-item-[^>]+)>\s*<a/, 'role="none"><a $1'],
    [/:aria-label="\[[^"]+"/, ""],
    [/<kbd :aria-label/g, '<kbd role="img" :aria-label'],
  ],
  // The caret remains as a section's button.
  "VPSidebarItem.vue": [
    [/:role="itemRole"|:tabindex="item.items && 0"/g, ""],
    [/aria-label="toggle section"/, ':aria-label="item.text" :aria-expanded="!collapsed"'],
  ],
  // The switch has only a title, which is empty until the scripts have run.
  "VPSwitchAppearance.vue": [[/:title="switchTitle"/, '$& aria-label="Dark theme"']],
  "NotFound.vue": [[/class="NotFound"/, '$& role="main"']],
  "VPLocalNav.vue": [[/:class="classes"/, '$& role="navigation" aria-label="Contents"']],
};

/** Fails the build if a new version of the theme no longer fits. */
export const accessibleTheme: Plugin = {
  name: "accessible theme",
  enforce: "pre",
  transform: (source, path) =>
    corrections[basename(path)]?.reduce((text, [wrong, right]) => {
      if (text.search(wrong) === -1) throw new Error(`${path} lacks ${wrong}. Update site/accessible-theme.ts.`);
      return text.replace(wrong, right);
    }, source),
};
