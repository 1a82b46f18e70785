import { h } from "./dom/build";

document.body.append(h("h1", {}, "Systole"));
