/**
 * Secrets and configs: their definitions at the top level of a stack file, and how services use them (a "grant"). A
 * reader turns a YAML node into a value, or reports a problem and returns undefined. Its `form` describes the accepted
 * syntax. Empty and zero values count as unset, except within `withEmpty` and `withZero`. An `extensible` record also
 * keeps its "x-" keys.
 */
import { isAbsolute } from 'node:path';
import { suggestWord } from '../../lib/suggestion.js';
import { createWarning } from '../../model/warnings/warning.js';
import { createVariableLookup } from '../origin.js';
import type { StackNode } from '../yaml/parse.js';
import { either, empty, numeric, scalar, type ValueForm } from './form.js';
import {
  toAbsolutePath,
  defineReader,
  decimal,
  extensible,
  field,
  reportInvalid,
  isEmptyScalar,
  mapOrPairs,
  reportMissing,
  oneOf,
  defineLocatedReader,
  record,
  required,
  isBlankScalar,
  text,
  textAs,
  unsupported,
  withEmpty,
  withZero,
  warnAt,
} from './read.js';
import type { ReadFunction, ValueReader } from './read.js';
import { externalOption } from './external.js';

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
  uid: field(textAs('a numeric id', parseNumericId), 'The owner of the file, in quotes. Default: 0.'),
  gid: field(textAs('a numeric id', parseNumericId), 'The group of the file, in quotes. Default: 0.'),
  mode: field(withZero(fileMode()), 'The permissions of the file. Default: 0444.'),
});
export type GrantConfig = NonNullable<ReturnType<typeof grantKeys>>;

function parseNumericId(value: string): string | undefined {
  return /^\d{1,10}$/.test(value) ? value : undefined;
}

/** Modes that people write without the leading zero that makes a number octal. */
const USUAL_MODES: ReadonlySet<number> = new Set([
  400, 440, 444, 500, 550, 555, 600, 640, 644, 660, 664, 666, 700, 711, 750, 755, 770, 775, 777, 1770, 1777, 2770, 2775,
]);

/** Reads permission bits, as a number or as octal text. */
export function fileMode(): ValueReader<number> {
  return defineReader(modeForm, (node, context) => {
    const octal =
      node.kind === 'scalar' && typeof node.value === 'string' ? /^0?o?([0-7]{1,4})$/.exec(node.value) : null;
    const value = octal ? parseInt(octal[1] ?? '', 8) : decimal(node, context);
    if (value === undefined) return undefined;
    if (!Number.isInteger(value) || value < 0 || value > 0o7777)
      return reportInvalid(node, context, 'is not a file mode');
    if (!octal && USUAL_MODES.has(value)) {
      const actualOctal = `0${value.toString(8)}`;
      warnAt(
        node.at,
        context,
        createWarning(
          'decimal_file_mode',
          `${node.path}: the number ${value} means ${actualOctal}. For ${value} in octal, write 0${value}`,
        ),
      );
    }
    return value;
  });
}

/** Reads a grant: a secret or config that a service gets as a file. */
export const grant: ValueReader<GrantConfig> = defineLocatedReader(
  either(scalar('name'), grantKeys.form),
  (node, context) => {
    if (node.kind !== 'map') {
      const source = text(node, context);
      return source === undefined ? undefined : { source };
    }
    const value = grantKeys(node, context);
    if (!value) return undefined;
    if (!value.source) return reportMissing(node, context, ['source'], '"source" must be given');
    return value;
  },
);

const filePath: ValueReader<string> = withEmpty(
  defineReader(scalar('path'), (node, context) => {
    const path = text(node, context);
    if (path === '') return reportInvalid(node, context, 'a path must be given');
    return path === undefined ? undefined : toAbsolutePath(path, node, context);
  }),
);

/**
 * Looks the variable up in the scope of the file that names it, because an included file has variables of its own.
 * Non-secret values that the cluster stores for the stack are filled in.
 */
const variableName: ValueReader<string> = defineReader(scalar('name'), (node, context) => {
  const name = text(node, context);
  const value = name === undefined ? undefined : createVariableLookup(node.origin, context.warnings)(name);
  if (typeof value === 'object') return context.problems.add('VARIABLE', node.at, `${node.path}: ${value.error}`);
  if (name !== undefined) context.variables.set(node.path, value && context.stored.withPlainValues(value));
  return name;
});

const commonKeys = {
  name: field(text, 'The name in the cluster. Default: `STACK_KEY`, or the key alone if it is external.'),
  file: field(filePath, 'The file with the content. Changed content becomes a new version.'),
  environment: field(variableName, 'The variable with the content, in the environment of the command that deploys.'),
  external: field(externalOption, 'Uses one that exists already. The stack neither changes nor removes it.'),
  labels: field(mapOrPairs(''), 'Its labels in the cluster.'),
  template_driver: field(oneOf('golang'), 'Treats the content as a template, which is filled in for each task.'),
};
const secretKeys = extensible({
  ...commonKeys,
  driver: unsupported('there are no secret drivers, only "file", "environment" and "external"'),
  driver_opts: unsupported('there are no secret drivers'),
});
const configKeys = extensible({ ...commonKeys, content: field(withEmpty(withZero(text)), 'The content itself.') });

type ObjectKeys = NonNullable<ReturnType<typeof configKeys>>;
export type ObjectConfig = Omit<ObjectKeys, 'external'> & { external?: true };

const CONTENT_KEYS = ['file', 'environment', 'content'] as const;

export interface ObjectDefinitionSchema {
  form: ValueForm;
  /**
   * Returns the reader for one definition. `section`: all secrets or configs. Error messages suggest similar names from
   * the section, because an override file may misspell the name of the object that it should change.
   */
  within(section: StackNode): ReadFunction<ObjectConfig>;
}

function createDefinitionSchema(
  keys: ValueReader<ObjectKeys>,
  contentKeys: readonly (typeof CONTENT_KEYS)[number][],
): ObjectDefinitionSchema {
  const form = either(keys.form, empty);
  const within =
    (section: StackNode): ReadFunction<ObjectConfig> =>
    (node, context) => {
      const value = isEmptyScalar(node) ? {} : keys(node, context);
      if (!value) return undefined;
      const { external, name, ...settings } = value;
      const presentKeys = contentKeys.filter((key) => settings[key] !== undefined);
      if (external?.external) {
        const [conflictingKey] = [
          ...presentKeys,
          ...(['labels', 'template_driver'] as const).filter((key) => settings[key] !== undefined),
        ];
        if (conflictingKey)
          return reportInvalid(
            node,
            context,
            `"external" and "${conflictingKey}" exclude each other: the stack does not create an external object`,
          );
        if (external.name !== undefined && name !== undefined) {
          return reportInvalid(node, context, '"external.name" and "name" exclude each other: use "name"');
        }
        const key = node.path.slice(node.path.indexOf('.') + 1);
        return { ...settings, name: name ?? external.name ?? key, external: true };
      }
      const keyList = contentKeys.map((key) => `"${key}"`).join(', ');
      // If a source key is present but invalid, its problem has been reported already.
      const entries = node.kind === 'map' ? [...CONTENT_KEYS, 'driver'].map((source) => node.entries.get(source)) : [];
      const hasSourceKey = entries.some((entry) => entry && !isBlankScalar(entry.value));
      if (presentKeys.length === 0 && !hasSourceKey) {
        const name = node.path.slice(node.path.indexOf('.') + 1);
        const others = section.kind === 'map' ? [...section.entries.keys()].filter((other) => other !== name) : [];
        const message = `one of ${keyList} or "external" must be given${suggestWord(name, others)}`;
        return reportMissing(node, context, [...contentKeys, 'external'], message);
      }
      if (presentKeys.length > 1) return reportInvalid(node, context, `only one of ${keyList} can be given`);
      return { ...(name !== undefined && { name }), ...settings };
    };
  return { form, within };
}

export const secret = createDefinitionSchema(secretKeys, ['file', 'environment']);
export const config = createDefinitionSchema(configKeys, CONTENT_KEYS);

/** Returns the path in the container where a secret or config is mounted. */
export function getMountPoint(kind: 'secret' | 'config', { source = '', target = source }: GrantConfig): string {
  return isAbsolute(target) ? target : kind === 'secret' ? `/run/secrets/${target}` : `/${target}`;
}
