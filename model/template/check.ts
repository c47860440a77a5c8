/**
 * Finds references to unknown fields in a Go template, without running it. `with` and `range` change the meaning of the
 * dot, so fields of the dot are not checked inside them.
 */
import { TemplateFault } from './fault.js';
import type { Node, Operand, Pipeline } from './parse.js';

/** The known fields by name. A value of `undefined` allows any nested field. */
export interface Shape {
  readonly [field: string]: Shape | undefined;
}

/** The fields of `TemplateContext`. */
export const SHAPE: Shape = {
  Service: { ID: {}, Name: {}, Labels: undefined },
  Node: { ID: {}, Hostname: {}, Platform: { Architecture: {}, OS: {} } },
  Task: { ID: {}, Name: {}, Slot: {} },
};

/** Throws TemplateError. */
export function checkFields(nodes: readonly Node[], root: Shape, dot: Shape | undefined): void {
  const ofPipeline = ({ commands }: Pipeline): void => {
    for (const command of commands) for (const operand of command) ofOperand(operand);
  };
  const ofOperand = (operand: Operand): void => {
    if (operand.kind === 'pipeline') ofPipeline(operand.pipeline);
    let shape = operand.kind === 'dot' ? dot : operand.kind === 'variable' && operand.name === '' ? root : undefined;
    for (const name of operand.path) {
      if (!shape) return;
      if (!Object.hasOwn(shape, name)) throw new TemplateFault(operand.at, `can't evaluate field ${name}`);
      shape = shape[name];
    }
  };
  for (const node of nodes) {
    if (node.kind === 'text') continue;
    ofPipeline(node.pipeline);
    if (node.kind === 'action') continue;
    checkFields(node.then, root, node.kind === 'if' ? dot : undefined);
    checkFields(node.otherwise, root, dot);
  }
}
