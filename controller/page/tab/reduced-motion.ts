/** Whether the user has asked the system for less animation. */
export const reducedMotion: MediaQueryList = matchMedia("(prefers-reduced-motion: reduce)");
