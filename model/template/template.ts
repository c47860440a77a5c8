/**
 * Templates in the language of Go's text/template, with the parts that Docker allows in a service's specification and
 * in templated secrets and configs (docker service create, "Create services using templates"). Managers validate them
 * before they are stored, and the agent expands them for each task. A template has no side effects, and can only read
 * its context.
 */
import { swarmError } from '../../lib/errors.js';
import { checkFields, CONTEXT_SCHEMA } from './check.js';
import { evaluateTemplate } from './evaluate.js';
import { TemplateError } from './error.js';
import { BUILTINS, type TemplateFunction } from './functions.js';
import { findOwnActions } from './own-actions.js';
import { parseTemplateAst, type TemplateAstNode } from './parse.js';
import type { ContainerSpec, Mount } from '../../proto/types.js';

/** The values that a task's templates may use. The names are Docker's: `{{.Node.Hostname}}`. */
export interface TemplateContext {
  Service: { ID: string; Name: string; Labels: Record<string, string> };
  Node: { ID: string; Hostname: string; Platform: { Architecture: string; OS: string } };
  /** `Slot` is a decimal number, or the node's id if the task has no slot. */
  Task: { ID: string; Name: string; Slot: string };
}

/** `payload`: the data of a secret or config, which may also call `env`, `secret` and `config`. */
export type TemplateKind = 'spec' | 'payload';

/**
 * What a templated secret or config may look up by name: an environment variable of the task ("" if it has none), a
 * secret or config by its file's name.
 */
export interface PayloadFunctions {
  env: (name: string) => string;
  /** Undefined if the task has no such secret. */
  secret: (target: string) => string | undefined;
  config: (target: string) => string | undefined;
}

const PAYLOAD_FUNCTIONS = ['env', 'secret', 'config'] as const satisfies (keyof PayloadFunctions)[];
const FUNCTION_NAMES: Record<TemplateKind, ReadonlySet<string>> = {
  spec: new Set(Object.keys(BUILTINS)),
  payload: new Set([...Object.keys(BUILTINS), ...PAYLOAD_FUNCTIONS]),
};

/**
 * In a specification, actions (Go's term for `{{…}}`) that are meant for other programs, such as "{{ year }}", stay
 * literal text. A secret or config is parsed strictly, since it has opted in to templating.
 */
const parseSpecValue = (text: string): readonly TemplateAstNode[] =>
  parseTemplateAst(text, FUNCTION_NAMES.spec, findOwnActions(text, FUNCTION_NAMES.spec));

/** Explains how to write literal braces: another program's template may look like one of ours. */
const BRACES_HINT = '. For the text "{{" itself, write {{"{{"}}';

/**
 * Throws INVALID_TEMPLATE if no task could ever expand the template. `what` names it in
 * the message, such as "hostname".
 */
export function validateTemplate(text: string, kind: TemplateKind, what = 'template'): void {
  withTemplateErrors(text, what, () =>
    checkFields(parseTemplateAst(text, FUNCTION_NAMES[kind]), CONTEXT_SCHEMA, CONTEXT_SCHEMA),
  );
}

/** Throws INVALID_TEMPLATE. */
export function expandTemplate(text: string, context: TemplateContext, what = 'template'): string {
  if (!text.includes('{{')) return text;
  return withTemplateErrors(text, what, () => evaluateTemplate(parseSpecValue(text), { ...context }, BUILTINS));
}

/**
 * Returns the data of a secret or config for one task. Throws INVALID_TEMPLATE, whose message quotes at most names from
 * the data.
 */
export function expandPayload(text: string, context: TemplateContext, payload: PayloadFunctions, what: string): string {
  const payloadFunctions = Object.fromEntries(
    PAYLOAD_FUNCTIONS.map((name) => [name, createLookupFunction(name, payload[name])]),
  );
  return withTemplateErrors(text, what, () =>
    evaluateTemplate(
      parseTemplateAst(text, FUNCTION_NAMES.payload),
      { ...context },
      { ...BUILTINS, ...payloadFunctions },
    ),
  );
}

/** Throws INVALID_TEMPLATE for the first invalid template of the specification. */
export function validateContainerTemplates(spec: ContainerSpec): void {
  mapTemplates(spec, (text, what) => {
    validateContainerTemplate(text, what);
    return text;
  });
}
/**
 * Throws INVALID_TEMPLATE if one value of a specification, such as an environment variable, has an invalid template.
 */
export function validateContainerTemplate(text: string, what: string): void {
  if (text.includes('{{'))
    withTemplateErrors(
      text,
      what,
      () => checkFields(parseSpecValue(text), CONTEXT_SCHEMA, CONTEXT_SCHEMA),
      BRACES_HINT,
    );
}
/**
 * Returns the position of the first action that swarm-ts expands in a value of a specification, or -1. `findOwnActions`
 * returns the positions of such actions, or undefined if no action is meant for another program.
 */
export function findFirstTemplateIndex(text: string): number {
  const at = text.indexOf('{{');
  const ownPositions = at < 0 ? undefined : findOwnActions(text, FUNCTION_NAMES.spec);
  return ownPositions ? (ownPositions[0] ?? -1) : at;
}
/** Whether a template in the specification may expand differently on different nodes. */
export function differsByNode(spec: ContainerSpec): boolean {
  return someTemplateValue(spec, (text) => text.includes('Node'));
}
/**
 * Returns the specification with all templates expanded. They may be in the hostname, in the values of env, and in
 * mounts where Docker allows them.
 */
export function expandContainerSpec(spec: ContainerSpec, context: TemplateContext): ContainerSpec {
  return mapTemplates(spec, (text, what) => expandTemplate(text, context, what));
}

/**
 * Whether a value with braces passes the test. The scheduler calls this for each task, and most have no braces at all.
 */
function someTemplateValue(spec: ContainerSpec, test: (text: string) => boolean): boolean {
  if (spec.mounts.length === 0 && ![spec.hostname, ...spec.env].some((text) => text.includes('{{'))) return false;
  let isFound = false;
  mapTemplates(spec, (text) => {
    isFound ||= text.includes('{{') && test(text);
    return text;
  });
  return isFound;
}

function mapTemplates(spec: ContainerSpec, map: (text: string, what: string) => string): ContainerSpec {
  const env = spec.env.map((entry) => {
    const equals = entry.indexOf('=') + 1;
    return equals === 0
      ? entry
      : entry.slice(0, equals) + map(entry.slice(equals), `env ${entry.slice(0, equals - 1)}`);
  });
  const mapValues = (record: Record<string, string>, what: string): Record<string, string> =>
    Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, what)]));
  const mounts = spec.mounts.map((mount): Mount => {
    const { volume_options: volume } = mount;
    return {
      ...mount,
      source: map(mount.source, 'mount source'),
      target: map(mount.target, 'mount target'),
      volume_options: volume && {
        ...volume,
        labels: mapValues(volume.labels, 'volume labels'),
        driver_config: volume.driver_config && {
          ...volume.driver_config,
          options: mapValues(volume.driver_config.options, 'volume driver options'),
        },
      },
    };
  });
  return { ...spec, env, mounts, hostname: map(spec.hostname, 'hostname') };
}

function createLookupFunction(name: string, get: (argument: string) => string | undefined): TemplateFunction {
  return ([argument, ...more], at) => {
    if (typeof argument !== 'string' || more.length > 0) throw new TemplateError(at, `${name} takes one name`);
    const value = get(argument);
    if (value === undefined) throw new TemplateError(at, `${name} target not found`);
    return value;
  };
}

function withTemplateErrors<T>(text: string, what: string, run: () => T, suggestion = ''): T {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const { message: detail } = error;
    throw swarmError(
      'INVALID_TEMPLATE',
      { what, place: error.formatPosition(text), detail },
      { cause: error, suggestion },
    );
  }
}
