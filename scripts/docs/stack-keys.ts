/** The reference of the keys of stack files, from the forms of their readers. */
import { listAlternatives, type FieldForm, type ValueForm, type RecordForm } from '../../stackfiles/schema/form.js';
import { code, link, page, table } from './markdown.js';

const INTRODUCTION = `# Keys of stack files

Every key that a stack file can have. Others are [ignored or refused](unsupported-keys.md).
[stack-file-syntax.md](stack-file-syntax.md) explains merging
and the differences from Docker. \`npm run docs\` makes this page from \`stackfiles/schema/\`.

- In the name of a key, \`*\` stands for a name of your choice, and \`[]\` for an item of a list.
- A **duration** has units: \`1m30s\`, \`500ms\`, \`2h\`. A **size** is \`64M\`, \`1.5G\` or in bytes.
- A **schedule** is a line of cron in quotes, such as \`'0 3 * * *'\`, or a word such as \`'@daily'\`.
- A **file mode** is octal, with a leading zero: \`0440\`.
- Numbers and booleans may be in quotes, or come from a variable: \`replicas: \${COUNT}\`.
- The \`x-\` keys of a service mean the same beside \`image\` and under \`deploy\`. In one file, two
  different values are an error.
- Other keys that start with \`x-\` are yours, for example for YAML anchors. They have no effect.

## Check files in your editor

[stack.schema.json](stack.schema.json) is a JSON Schema of these keys. With yaml-language-server,
which the YAML extensions of most editors use, start a stack file with this line:

\`\`\`yaml
# yaml-language-server: $schema=/usr/lib/node_modules/swarm-ts/docs/reference/stack.schema.json
\`\`\`

\`npm root -g\` prints the first part of the path on your machine. The schema checks each key by
itself, also in services whose profile is not active. \`swarm stack config\` checks the whole stack.`;

/** A record with fewer keys is listed in the table of its parent. */
const SECTION_KEYS_MIN = 5;

interface Key extends FieldForm {
  path: string;
}

interface Section {
  /** "" for the top level. */
  path: string;
  /** Other places that have the same keys. */
  also: string[];
  /** Keys that mean the same one level further out, and are listed there. */
  shared: string[];
  keys: Key[];
}

export function stackKeysPage(file: RecordForm): string {
  const sections = buildSections(file);
  return page(
    INTRODUCTION,
    ...[...sections.values()].flatMap(({ path, also, shared, keys }) => [
      `## ${formatHeading(path)}`,
      also.map((other) => `The same keys are in ${code(other)}.`).join('\n'),
      shared.length > 0 ? 'The `x-` keys of the level above also work here.' : '',
      table(
        ['key', 'value', 'what it does'],
        keys
          .filter((key) => !key.isIgnored && !isRefused(key))
          .map((key) => [
            code(key.path.slice(path === '' ? 0 : path.length + 1)),
            formInWords(key.form, sections),
            key.isRequired ? `${key.description} Required.` : key.description,
          ]),
      ),
    ]),
  );
}

export function unsupportedKeysPage(file: RecordForm): string {
  const all = [...buildSections(file).values()].flatMap(({ keys }) => keys);
  // Keys with the same reason share a row.
  const reasons = (keys: Key[]): string[][] =>
    [...new Set(keys.map(({ description }) => description))].map((reason) => [
      keys
        .filter(({ description }) => description === reason)
        .map(({ path }) => code(path))
        .join(', '),
      sentence(reason),
    ]);
  return page(
    '# Unsupported keys of stack files',
    '`npm run docs` makes this page from `stackfiles/schema/`.',
    '## Ignored keys',
    'These are accepted and have no effect. Most of them give a warning.',
    table(['key', 'why'], reasons(all.filter((key) => key.isIgnored))),
    '## Refused keys',
    'A stack with one of these is not deployed. Nor is one with an [unknown key](stack-files.md).',
    table(['key', 'why, or what to do instead'], reasons(all.filter(isRefused))),
  );
}

/** Makes a sentence of a reason that is also a part of a message. */
export const sentence = (text: string): string =>
  text.replace(/^./, (first) => first.toUpperCase()).replace(/\.?$/, '.');

const isRefused = ({ form }: Key): boolean => form.kind === 'refused';
const formatHeading = (path: string): string => (path === '' ? 'Top level' : code(path));

/** A record that several keys share gets one section, under the first of them. */
function buildSections(file: RecordForm): Map<RecordForm, Section> {
  const sections = new Map<RecordForm, Section>();
  const addSection = (record: RecordForm, path: string, outer: RecordForm['fields'] = {}): void => {
    const known = sections.get(record);
    if (known) return void known.also.push(path);
    const keys: Key[] = [];
    const isOuter = ([name, field]: [string, FieldForm]): boolean =>
      outer[name] === field && field.form.kind !== 'refused';
    const entries = Object.entries(record.fields);
    sections.set(record, { path, also: [], shared: entries.filter(isOuter).map(([name]) => name), keys });
    keys.push(...keysOf({ ...record, fields: Object.fromEntries(entries.filter((one) => !isOuter(one))) }, path));
  };
  const keysOf = ({ fields }: RecordForm, parent: string): Key[] =>
    Object.entries(fields)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([name, field]) => {
        const path = parent === '' ? name : `${parent}.${name}`;
        const inner = listNestedRecords(field.form, path).flatMap(([record, at]) => {
          if (Object.keys(record.fields).length < SECTION_KEYS_MIN) return keysOf(record, at);
          addSection(record, at, fields);
          return [];
        });
        return [{ ...field, path }, ...inner];
      });
  addSection(file, '');
  return sections;
}

/** Returns the outermost records in a form, with their paths. */
function listNestedRecords(form: ValueForm, path: string): [RecordForm, string][] {
  return listAlternatives(form).flatMap((choice): [RecordForm, string][] => {
    if (choice.kind === 'list') return listNestedRecords(choice.item, `${path}[]`);
    if (choice.kind === 'map') return listNestedRecords(choice.value, `${path}.*`);
    return choice.kind === 'record' ? [[choice, path]] : [];
  });
}

function formInWords(form: ValueForm, sections: ReadonlyMap<RecordForm, Section>): string {
  const names = (outer: ValueForm): string[] => [...new Set(listAlternatives(outer).flatMap(namesOf))];
  const inner = (outer: ValueForm): string => formatAlternatives(names(outer)).replace(/^.* or .*$/, '($&)');
  const namesOf = (choice: ValueForm): readonly string[] => {
    if (choice.kind === 'scalar') return typeof choice.shown === 'string' ? [choice.shown] : choice.shown.map(code);
    if (choice.kind === 'list') return [`list of ${inner(choice.item)}`];
    if (choice.kind === 'map') return [`mapping to ${inner(choice.value)}`];
    if (choice.kind === 'anything') return ['any value'];
    if (choice.kind !== 'record') return [];
    const section = sections.get(choice);
    return [section ? link('keys', formatHeading(section.path)) : 'keys below'];
  };
  return formatAlternatives(names(form));
}

const formatAlternatives = (names: readonly string[]): string =>
  names.length > 1 ? `${names.slice(0, -1).join(', ')} or ${names.at(-1)}` : names.join('');
