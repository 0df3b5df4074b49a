// What the rest of the client uses of the search.
import { needTexts } from "../i18n";

export { Search } from "./Search";
export { ShownHit } from "./ShownHit";
export { Trail } from "./Trail";

export const ready = () => needTexts("search");
