// Whether the screen is narrow: then the list of conversations and a conversation are two pages, not one beside the other.
import { createContext, useContext } from "react";

export const NARROW = "(max-width: 767px)";

interface Nav {
  narrow: boolean;
}

export const NavContext = createContext<Nav>({ narrow: false });
export const useNav = () => useContext(NavContext);
