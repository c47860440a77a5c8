/**
 * Finds references to unknown fields in a Go template, without running it. `with` and `range` change the meaning of the
 * dot, so fields of the dot are not checked inside them.
 */
import { TemplateError } from './error.js';
import type { TemplateAstNode, Operand, Pipeline } from './parse.js';

/** The known fields by name. A value of `undefined` allows any nested field. */
export interface FieldSchema {
  readonly [field: string]: FieldSchema | undefined;
}

/** The fields that templates in a service's spec can use (`TemplateContext`). */
export const CONTEXT_SCHEMA: FieldSchema = {
  Service: { ID: {}, Name: {}, Labels: undefined },
  Node: { ID: {}, Hostname: {}, Platform: { Architecture: {}, OS: {} } },
  Task: { ID: {}, Name: {}, Slot: {} },
};

/**
 * Throws TemplateError if the template refers to an unknown field. `root` has the fields of `$`, which the parser
 * represents as a variable with the name "". `dot` has the fields of `.`, or is undefined if they are unknown.
 */
export function checkFields(nodes: readonly TemplateAstNode[], root: FieldSchema, dot: FieldSchema | undefined): void {
  const checkPipeline = ({ commands }: Pipeline): void => {
    for (const command of commands) for (const operand of command) checkOperand(operand);
  };
  const checkOperand = (operand: Operand): void => {
    if (operand.kind === 'pipeline') checkPipeline(operand.pipeline);
    let schema = operand.kind === 'dot' ? dot : operand.kind === 'variable' && operand.name === '' ? root : undefined;
    for (const name of operand.path) {
      if (!schema) return;
      if (!Object.hasOwn(schema, name)) throw new TemplateError(operand.at, `can't evaluate field ${name}`);
      schema = schema[name];
    }
  };
  for (const node of nodes) {
    if (node.kind === 'text') continue;
    checkPipeline(node.pipeline);
    if (node.kind === 'action') continue;
    checkFields(node.then, root, node.kind === 'if' ? dot : undefined);
    checkFields(node.otherwise, root, dot);
  }
}
