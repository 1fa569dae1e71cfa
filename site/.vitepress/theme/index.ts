import Theme from "vitepress/theme-without-fonts";
import "@fontsource-variable/atkinson-hyperlegible-next/index.css";
import "./theme.css";

export default Theme;
