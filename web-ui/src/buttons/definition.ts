// The buttons of a message. A bot can put anything into `data`, so their shape is checked.
import type { components } from "../api/schema";
import type { Message } from "../api/types";
import { rawActions } from "./load";

type Schemas = components["schemas"];
export type Actions = Schemas["MessageActions"];
export type ButtonDefinition = Schemas["Button"];
export type Field = Schemas["FormField"];
export type PressStatus = Schemas["PressStatus"];
export type Values = Record<string, string>;

const isText = (value: unknown) => typeof value === "string";
const isList = <Item>(list: Item[] | null | undefined, isValid: (item: Item) => boolean) =>
  list == null || (Array.isArray(list) && list.every((item) => item != null && isValid(item)));
const isField = ({ id, label, options }: Field) => isText(id) && isText(label) && isList(options, isText);
const isButton = ({ id, label, fields }: ButtonDefinition) => isText(id) && isText(label) && isList(fields, isField);

export function actionsOf(message: Message): Actions {
  const raw = rawActions(message) as Actions | undefined;
  return raw?.buttons && isList(raw.buttons, isButton) && isList(raw.user_ids, isText) ? raw : { buttons: [] };
}
