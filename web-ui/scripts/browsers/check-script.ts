// Finds syntax and APIs in a built script that one of the oldest supported browsers lacks.
// Built code has no types. So it finds globals, members of globals, and calls of methods whose name only newer browsers know; it does
// not find new options, or new properties of other objects.
import type { Identifier } from "@mdn/browser-compat-data";
import { type AnyNode, type MemberExpression, parse } from "acorn";
import { full, fullAncestor } from "acorn-walk";
import { child, compat, isTooNew } from "./compat.ts";
import { POLYFILLED, UNREACHED } from "./floor.ts";

const { api } = compat;
const builtins = compat.javascript.builtins as Identifier;
const GLOBAL_OBJECTS = new Set(["window", "globalThis", "self"]);
const ALLOWED = new Set([...POLYFILLED.map((path) => path.replace(/^\w+\.prototype/, "")), ...UNREACHED]);
/** Iterators have these since Chromium 122; arrays always had them. */
const ITERATOR_HELPERS = new Set(Object.keys(builtins.Iterator ?? {}));

/** Method names that no interface has in all of the oldest supported browsers. */
const NEW_METHODS = (() => {
  const [known, old] = [new Set<string>(), new Set<string>()];
  for (const owner of [...Object.values(api), ...Object.values(builtins)] as Identifier[]) {
    if (isTooNew(owner) || owner === builtins.Iterator) continue;
    for (const name of Object.keys(owner)) (isTooNew(owner[name]) ? known : old).add(name.replace(/_static$/, ""));
  }
  return new Set([...known].filter((name) => !old.has(name)));
})();

/** The name of a variable, or the last name of `a.b.c`. */
function nameOf(node: AnyNode): string {
  if (node.type === "MemberExpression") return node.computed ? "" : nameOf(node.property);
  return node.type === "Identifier" ? node.name : "";
}

/** The text of a string, or of a template without placeholders. */
function stringOf(node: AnyNode | undefined): string {
  if (node?.type === "TemplateLiteral") return node.quasis.map((part) => part.value.cooked).join(" ");
  return node?.type === "Literal" && typeof node.value === "string" ? node.value : "";
}

/** The parser refuses everything after ES2022. Of ES2022 itself, the oldest browsers have only class fields and private methods. */
function newSyntax(node: AnyNode, ancestors: AnyNode[]): string | undefined {
  const regex = node.type === "Literal" ? node.regex : undefined;
  // The bundler turns a regular expression that the targets lack into a call, which then fails at run time.
  const isCall = node.type === "CallExpression" || node.type === "NewExpression";
  const flags = isCall && nameOf(node.callee) === "RegExp" ? stringOf(node.arguments[1]) : regex?.flags;
  if (/[dv]/.test(flags ?? "")) return `regular expression flags ${flags}`;
  if (/\(\?<[=!]/.test(regex?.pattern ?? stringOf(node))) return "lookbehind";
  if (/\d[dsl]v[hw]\b/.test(stringOf(node))) return "viewport unit in an inline style";
  if (node.type === "StaticBlock") return "static block";
  if (node.type === "BinaryExpression" && node.left.type === "PrivateIdentifier") return "#private in";
  const awaits = node.type === "AwaitExpression" || (node.type === "ForOfStatement" && node.await);
  if (awaits && !ancestors.some(({ type }) => type.includes("Function"))) return "top-level await";
  return undefined;
}

/** Minified variables have at most two letters, so a longer name is a global. */
const newGlobal = (name: string): string | undefined =>
  name.length > 2 && isTooNew(child(builtins, name) ?? child(api, name) ?? child(api.Window, name)) ? name : undefined;

function newMember(node: MemberExpression): string | undefined {
  const [owner, name] = [nameOf(node.object), nameOf(node)];
  if (GLOBAL_OBJECTS.has(owner)) return newGlobal(name);
  // That is reported by itself.
  if (newGlobal(owner)) return undefined;
  // `navigator` is a Navigator, `document` a Document.
  const instance =
    (child(api, owner) ?? child(api.Window, owner)) && child(api, owner.charAt(0).toUpperCase() + owner.slice(1));
  const feature =
    child(child(builtins, owner), name) ?? child(child(api, owner), `${name}_static`) ?? child(instance, name);
  return isTooNew(feature) ? `${owner}.${name}` : undefined;
}

function newApi(node: AnyNode, ownMethods: Set<string>): string | undefined {
  if (node.type === "Identifier") return newGlobal(node.name);
  if (node.type === "MemberExpression") return newMember(node);
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  if (newMember(node.callee)) return undefined;
  const [name, { object }] = [nameOf(node.callee), node.callee];
  const isIterator =
    object.type === "CallExpression" &&
    (nameOf(object.callee) === "matchAll" ||
      (/^(keys|values|entries)$/.test(nameOf(object.callee)) && object.arguments.length === 0));
  if (isIterator && ITERATOR_HELPERS.has(name)) return `Iterator.${name}`;
  return NEW_METHODS.has(name) && !ownMethods.has(name) ? `.${name}` : undefined;
}

/** The name of what a condition ends with. */
function conditionName(node: AnyNode): string {
  const hasRight = node.type === "LogicalExpression" || node.type === "AssignmentExpression";
  return hasRight ? conditionName(node.right) : nameOf(node);
}

/** The name whose presence this node tests: `typeof a.b`, `"b" in a`, `a.b == null` (the built form of `a.b?.`), `a.b && …`. */
function testedName(node: AnyNode): string {
  if (node.type === "UnaryExpression") return nameOf(node.argument);
  if (node.type === "LogicalExpression") return conditionName(node.left);
  if (node.type === "IfStatement" || node.type === "ConditionalExpression") return conditionName(node.test);
  if (node.type !== "BinaryExpression") return "";
  if (node.operator === "in") return stringOf(node.left);
  return node.right.type === "Literal" && node.right.raw === "null" ? conditionName(node.left) : "";
}

/** The name of the method that this node may define. */
function definedName(node: AnyNode): string {
  if (node.type === "MethodDefinition" || node.type === "PropertyDefinition") return nameOf(node.key);
  return node.type === "Property" && /Function|Identifier/.test(node.value.type) ? nameOf(node.key) : "";
}

export interface ScriptFindings {
  syntax: string[];
  /** Without those that are polyfilled, and those that the same script tests for. */
  apis: string[];
}

/** Throws a SyntaxError for syntax after ES2022. */
export function checkScript(source: string): ScriptFindings {
  const tree = parse(source, { ecmaVersion: 2022, sourceType: "module" });
  const [tested, ownMethods] = [new Set<string>(), new Set<string>()];
  full(tree, (node) => {
    tested.add(testedName(node as AnyNode));
    ownMethods.add(definedName(node as AnyNode));
  });
  const [syntax, apis] = [new Set<string>(), new Set<string>()];
  fullAncestor(tree, (node, _state, ancestors) => {
    const construct = newSyntax(node as AnyNode, ancestors as AnyNode[]);
    if (construct) syntax.add(construct);
    const used = newApi(node as AnyNode, ownMethods);
    if (used && !ALLOWED.has(used) && !tested.has(used.replace(/.*\./, ""))) apis.add(used);
  });
  return { syntax: [...syntax], apis: [...apis] };
}
