/**
 * In a service's specification, swarm-ts expands Go template actions such as "{{.Task.Slot}}". This file distinguishes
 * these, "our" actions, from those meant for other programs. Many programs take settings such as "{{ year }}" or
 * "{{.Name}}", which must reach them unchanged. One value may contain both kinds.
 */
import { findNearestWords } from '../../lib/suggestion.js';
import { checkFields, CONTEXT_SCHEMA } from './check.js';
import { TemplateError } from './error.js';
import { parseTemplateAst } from './parse.js';

/** From "{{" up to "}}" or the next "{{". The pattern never backtracks, so matching takes linear time. */
const ACTION = /\{\{(?!\{)((?:[^"`{}]+|"(?:[^"\\\n]|\\.)*"?|`[^`]*`?|\{(?!\{)|\}(?!\}))*)/g;
const QUOTED = /"(?:[^"\\\n]|\\.)*"?|`[^`]*`?/g;
/** The documented way to write literal braces: {{"{{"}}. */
const ESCAPE = /^-?\s*["`](?:\{\{|\}\})/;
const KEYWORD = /^-?\s*(if|with|range|else|end)\b/;
const VARIABLE = /\$\w+/g;
const DECLARED_VARIABLE = /\$\w+(?=\s*(?:,\s*\$\w+\s*)?:=)/g;
/** A chain of field names with its leading "$" or ".", such as "$.Task.Slot". */
const FIELD_CHAIN = /[\w$.)]+/g;

/**
 * Returns undefined if the whole text is a valid template of ours. Otherwise returns the positions of our actions:
 * those that refer to a value of the task (even if misspelled), their `else` and `end`, and the uses of their
 * variables.
 */
export function findOwnActions(text: string, functions: ReadonlySet<string>): readonly number[] | undefined {
  const actions = Array.from(text.matchAll(ACTION), ({ index: at, 1: inside = '' }) => {
    return { at, inside, code: inside.replace(QUOTED, '""') };
  });
  const allDeclared = new Set(actions.flatMap(({ code }) => code.match(DECLARED_VARIABLE) ?? []));
  const areVariablesDeclared = actions.every(({ code }) =>
    (code.match(VARIABLE) ?? []).every((name) => allDeclared.has(name)),
  );
  if (areVariablesDeclared && isValidTemplate(text, functions)) return undefined;

  const ownPositions: number[] = [];
  const declared = new Set<string>();
  /**
   * The blocks that are open. Inside one of our `with` or `range` blocks (`hasOwnDot`), the dot stands for one of our
   * values, so every action that uses the dot is ours.
   */
  const openBlocks: { isOwn: boolean; hasOwnDot: boolean }[] = [];
  for (const { at, inside, code } of actions) {
    const keyword = KEYWORD.exec(code)?.[1];
    const block = openBlocks.at(-1);
    const chains = code.match(FIELD_CHAIN) ?? [];
    const isOwn =
      keyword === 'else' || keyword === 'end'
        ? block?.isOwn === true
        : ESCAPE.test(inside) ||
          chains.some((chain) => refersToContext(chain) || (block?.hasOwnDot === true && chain.startsWith('.'))) ||
          (code.match(VARIABLE) ?? []).some((name) => declared.has(name));
    if (keyword === 'end') openBlocks.pop();
    else if (keyword !== undefined && keyword !== 'else')
      openBlocks.push({ isOwn, hasOwnDot: (isOwn && keyword !== 'if') || block?.hasOwnDot === true });
    if (!isOwn) continue;
    ownPositions.push(at);
    for (const name of code.match(DECLARED_VARIABLE) ?? []) declared.add(name);
  }
  return ownPositions;
}

function isValidTemplate(text: string, functions: ReadonlySet<string>): boolean {
  try {
    checkFields(parseTemplateAst(text, functions), CONTEXT_SCHEMA, CONTEXT_SCHEMA);
    return true;
  } catch (error) {
    if (error instanceof TemplateError) return false;
    throw error;
  }
}

/** Whether the chain begins with ".Service", ".Node" or ".Task", or is a typo such as "Task.Slot" or ".Taks.slot". */
function refersToContext(chain: string): boolean {
  const [, dot, root = '', field = ''] = /^(\$?\.)?(\w+)(?:\.(\w+))?/.exec(chain) ?? [];
  const isRoot = Object.hasOwn(CONTEXT_SCHEMA, root);
  if (dot === undefined) return isRoot && Object.hasOwn(CONTEXT_SCHEMA[root] ?? {}, field);
  if (isRoot) return true;
  const fields = findNearestWords(root, Object.keys(CONTEXT_SCHEMA)).flatMap((candidate) =>
    Object.keys(CONTEXT_SCHEMA[candidate] ?? {}),
  );
  return fields.some((name) => name.toLowerCase() === field.toLowerCase());
}
