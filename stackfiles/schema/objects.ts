/** Secrets and configs: their definitions at the top level of a stack file, and how services use them. */
import { isAbsolute } from 'node:path';
import { suggestion } from '../../lib/suggestion.js';
import { lookupIn } from '../origin.js';
import type { StackNode } from '../yaml/parse.js';
import { either, empty, numeric, scalar, type Form } from './form.js';
import {
  absolute,
  accepting,
  decimal,
  extensible,
  field,
  invalid,
  isEmptyScalar,
  mapOrPairs,
  missing,
  oneOf,
  placed,
  record,
  required,
  saysNothing,
  text,
  textAs,
  unsupported,
  withEmpty,
  withZero,
  warnAt,
} from './read.js';
import type { Read, Reader } from './read.js';
import { externalOrOwn } from './external.js';

const modeForm = either(
  scalar('file mode', { pattern: /^0?o?[0-7]{1,4}$/ }),
  numeric('file mode', { whole: true, minimum: 0, maximum: 0o7777 }),
);

const grantKeys = record({
  source: required(text, 'The key of the secret or config at the top level.'),
  target: field(
    text,
    'The path of the file, by default the source. A relative one starts at `/run/secrets` for a secret, and at `/` for a config.',
  ),
  uid: field(textAs('a numeric id', numericId), 'The owner of the file, in quotes. Default: 0.'),
  gid: field(textAs('a numeric id', numericId), 'The group of the file, in quotes. Default: 0.'),
  mode: field(withZero(fileMode()), 'The permissions of the file. Default: 0444.'),
});
export type GrantConfig = NonNullable<ReturnType<typeof grantKeys>>;

function numericId(value: string): string | undefined {
  return /^\d{1,10}$/.test(value) ? value : undefined;
}

/** Modes that people write without the leading zero that makes a number octal. */
const USUAL_MODES: ReadonlySet<number> = new Set([
  400, 440, 444, 500, 550, 555, 600, 640, 644, 660, 664, 666, 700, 711, 750, 755, 770, 775, 777, 1770, 1777, 2770, 2775,
]);

/** Reads permission bits, as a number or as octal text. */
export function fileMode(): Reader<number> {
  return accepting(modeForm, (node, context) => {
    const octal =
      node.kind === 'scalar' && typeof node.value === 'string' ? /^0?o?([0-7]{1,4})$/.exec(node.value) : null;
    const value = octal ? parseInt(octal[1] ?? '', 8) : decimal(node, context);
    if (value === undefined) return undefined;
    if (!Number.isInteger(value) || value < 0 || value > 0o7777) return invalid(node, context, 'is not a file mode');
    if (!octal && USUAL_MODES.has(value)) {
      const meant = `0${value.toString(8)}`;
      warnAt(
        node.at,
        context,
        `${node.path}: the number ${value} means ${meant}. For ${value} in octal, write 0${value}`,
      );
    }
    return value;
  });
}

/** Reads a grant: a secret or config that a service gets as a file. */
export const grant: Reader<GrantConfig> = placed(either(scalar('name'), grantKeys.form), (node, context) => {
  if (node.kind !== 'map') {
    const source = text(node, context);
    return source === undefined ? undefined : { source };
  }
  const value = grantKeys(node, context);
  if (!value) return undefined;
  if (!value.source) return missing(node, context, ['source'], '"source" must be given');
  return value;
});

const filePath: Reader<string> = withEmpty(
  accepting(scalar('path'), (node, context) => {
    const path = text(node, context);
    if (path === '') return invalid(node, context, 'a path must be given');
    return path === undefined ? undefined : absolute(path, node, context);
  }),
);

/** Looks the variable up in the scope of the file that names it, because an included file has variables of its own. */
const variableName: Reader<string> = accepting(scalar('name'), (node, context) => {
  const name = text(node, context);
  const value = name === undefined ? undefined : lookupIn(node.origin, context.warnings)(name);
  if (typeof value === 'object') return context.problems.add('VARIABLE', node.at, `${node.path}: ${value.error}`);
  if (name !== undefined) context.variables.set(node.path, value && context.stored.withPlainValues(value));
  return name;
});

const common = {
  name: field(text, 'The name in the cluster. Default: `STACK_KEY`, or the key alone if it is external.'),
  file: field(filePath, 'The file with the content. Changed content becomes a new version.'),
  environment: field(variableName, 'The variable with the content, in the environment of the command that deploys.'),
  external: field(externalOrOwn, 'Uses one that exists already. The stack neither changes nor removes it.'),
  labels: field(mapOrPairs(''), 'Its labels in the cluster.'),
  template_driver: field(oneOf('golang'), 'Treats the content as a template, which is filled in for each task.'),
};
const secretKeys = extensible({
  ...common,
  driver: unsupported('there are no secret drivers, only "file", "environment" and "external"'),
  driver_opts: unsupported('there are no secret drivers'),
});
const configKeys = extensible({ ...common, content: field(withEmpty(withZero(text)), 'The content itself.') });

type Keys = NonNullable<ReturnType<typeof configKeys>>;
export type ObjectConfig = Omit<Keys, 'external'> & { external?: true };

const sources = ['file', 'environment', 'content'] as const;

export interface Definition {
  form: Form;
  /**
   * Returns the reader for one definition. `section`: all secrets or configs. Error messages suggest similar names from
   * the section, because an override file may misspell the name of the object that it should change.
   */
  within(section: StackNode): Read<ObjectConfig>;
}

function definition(keys: Reader<Keys>, known: readonly (typeof sources)[number][]): Definition {
  const form = either(keys.form, empty);
  const within =
    (section: StackNode): Read<ObjectConfig> =>
    (node, context) => {
      const read = isEmptyScalar(node) ? {} : keys(node, context);
      if (!read) return undefined;
      const { external, name, ...own } = read;
      const given = known.filter((key) => own[key] !== undefined);
      if (external?.external) {
        const [more] = [...given, ...(['labels', 'template_driver'] as const).filter((key) => own[key] !== undefined)];
        if (more)
          return invalid(
            node,
            context,
            `"external" and "${more}" exclude each other: the stack does not create an external object`,
          );
        if (external.name !== undefined && name !== undefined) {
          return invalid(node, context, '"external.name" and "name" exclude each other: use "name"');
        }
        const key = node.path.slice(node.path.indexOf('.') + 1);
        return { ...own, name: name ?? external.name ?? key, external: true };
      }
      const words = known.map((key) => `"${key}"`).join(', ');
      // If a source key is present but invalid, its problem has been reported already.
      const entries = node.kind === 'map' ? [...sources, 'driver'].map((source) => node.entries.get(source)) : [];
      const tried = entries.some((entry) => entry && !saysNothing(entry.value));
      if (given.length === 0 && !tried) {
        const name = node.path.slice(node.path.indexOf('.') + 1);
        const others = section.kind === 'map' ? [...section.entries.keys()].filter((other) => other !== name) : [];
        const message = `one of ${words} or "external" must be given${suggestion(name, others)}`;
        return missing(node, context, [...known, 'external'], message);
      }
      if (given.length > 1) return invalid(node, context, `only one of ${words} can be given`);
      return { ...(name !== undefined && { name }), ...own };
    };
  return { form, within };
}

export const secret = definition(secretKeys, ['file', 'environment']);
export const config = definition(configKeys, sources);

/** Returns the path in the container where a secret or config is mounted. */
export function mountPoint(kind: 'secret' | 'config', { source = '', target = source }: GrantConfig): string {
  return isAbsolute(target) ? target : kind === 'secret' ? `/run/secrets/${target}` : `/${target}`;
}
