/** For tests: valid Compose projects that have variables of their .env in any key of the schema. */
import { must } from '../../lib/assert.js';
import type { Random } from '../../lib/random.js';
import { convertProject } from '../convert/convert.js';
import { StackFileError } from '../problems.js';
import { listAlternatives, type ValueForm, type ScalarForm } from '../schema/form.js';
import { stackFileForm } from '../schema/stack.js';
import { loadFiles } from './files.js';

type Tree = string | boolean | Tree[] | { [key: string]: Tree };

/** A place for a text in a stack file. */
export interface VariableSlot {
  name: string;
  /** Returns the part of a file that has the text there. */
  place: (text: string) => Tree;
  values: readonly string[];
}

export interface RandomProject {
  compose: string;
  /** By the names of the variables. */
  lines: Map<string, { line: string; value: string }>;
  /** The names of the slots that it has. */
  slots: string[];
}

const ODD_TEXTS = [
  '',
  'two words',
  ' outer ',
  '"quoted"',
  "it's",
  'a\\b',
  '#hash',
  '$$',
  'p$w',
  '{{.Task.Slot}}',
  'a=b',
];

/** By what the reference calls a value. */
const SAMPLES: readonly (readonly [RegExp, ...string[]])[] = [
  [/^`NAME=VALUE`/, 'A=1', 'A=two words'],
  [/platform/, 'linux/amd64'],
  [/^name$/, 'key', 'ini', 'back', 'api'],
  [/HOST=IP/, 'far=10.0.0.1'],
  [/^size$/, '64M'],
  [/^duration$/, '30s'],
  [/^file mode$/, '0440'],
  [/KEY==VALUE/, 'node.role==manager'],
  [/^schedule$/, '@daily', '0 3 * * *'],
  [/^percentage$/, '50%'],
  [/^`HOST\[:PORT/, 'shop.example.com:80'],
  [/SOURCE/, '/dev/null:/dev/other'],
  [/SERVICE|service:/, 'api', 'service:api'],
  [/IP address/, '127.0.0.1'],
  [/^range/, '8000-8002'],
  [/^a rule/, 'c 1:3 mr'],
  [/^path/, '/srv/app'],
  [/^(text|value)/, 'word', '/srv/app', 'shop.example.com', '1'],
];

/** By the keys that take only some texts. */
const SAMPLES_OF_KEYS: readonly (readonly [RegExp, ...string[]])[] = [
  [/x-route.*\.(host|redirect)$/, 'www.example.com'],
  [/x-route.*\.path$|tmpfs(\.\[\])?$|(?<!ports\.\[\])\.target$/, '/srv/app'],
  [/allow|subnet/, '10.9.0.0/24'],
  [/\.dns/, '10.9.0.1'],
  [/cap_/, 'NET_ADMIN'],
  [/secrets\.\[\](\.source)?$|certificate|users/, 'key'],
  [/configs\.\[\](\.source)?$/, 'ini'],
  [/env_file.*(file|\]|path)$/, '.env'],
  [/label_file/, 'web.labels'],
  [/\.service$/, 'web'],
];

/** By a key: what it needs beside it, although the schema does not require that. */
const SIBLINGS: readonly (readonly [RegExp, Record<string, Tree>])[] = [
  [/x-route.*\.redirect$/, { host: 'shop.example.com' }],
  [/x-route(\.\[\])?\.\w+$/, { host: 'shop.example.com', port: '80' }],
  [/x-ready\.(?!command)\w+$/, { path: '/up', port: '80' }],
  [/x-autoscale\.\w+$/, { min: '1', max: '2', cpu: '50%' }],
  [/^volumes.*x-backup\.(\w*dump|load\w*|ready)$/, { method: 'dump', dump: 'save', load: 'load', ready: 'check' }],
  [/^volumes.*x-backup\.(max_log_size|test_query)$/, { method: 'postgres' }],
  [/x-backup\.max_freeze$/, { method: 'freeze' }],
  [/^volumes.*x-backup\.\w+$/, { method: 'stop' }],
  [/secrets\.\[\]\.\w+$/, { source: 'key' }],
  [/configs\.\[\]\.\w+$/, { source: 'ini' }],
  [/volumes\.\[\]\.bind$/, { type: 'bind', source: '/srv', target: '/srv' }],
  [/volumes\.\[\]\.\w+$/, { type: 'volume', source: 'files', target: '/files' }],
];

function listSamples({ shown }: ScalarForm, name: string): readonly string[] {
  const ofKey = SAMPLES_OF_KEYS.find(([pattern]) => pattern.test(name));
  if (ofKey && typeof shown === 'string') return ofKey.slice(1).map(String);
  if (typeof shown !== 'string') return shown;
  return (
    SAMPLES.find(([pattern]) => pattern.test(shown))
      ?.slice(1)
      .map(String) ?? ['1']
  );
}

/** The names that the projects have for what users choose. */
const CHOSEN: Record<string, string> = {
  services: 'web',
  volumes: 'files',
  networks: 'back',
  secrets: 'key',
  configs: 'ini',
  depends_on: 'api',
  ulimits: 'nofile',
};

function listSlots(form: ValueForm, keys: readonly string[], place: (inner: Tree) => Tree): VariableSlot[] {
  return listAlternatives(form).flatMap((choice): VariableSlot[] => {
    if (choice.kind === 'scalar') return [{ name: keys.join('.'), place, values: listSamples(choice, keys.join('.')) }];
    if (choice.kind === 'list') return listSlots(choice.item, [...keys, '[]'], (item) => place([item]));
    const chosen = CHOSEN[keys.at(-1) ?? ''] ?? 'A';
    if (choice.kind === 'map') return listSlots(choice.value, [...keys, '*'], (value) => place({ [chosen]: value }));
    if (choice.kind !== 'record') return [];
    const fields = Object.entries(choice.fields);
    const required = fields.flatMap(([key, field]) => {
      const [slot] = field.isRequired ? listSlots(field.form, [], (value) => value) : [];
      return slot ? [[key, slot.place(must(slot.values[0], key))] as const] : [];
    });
    return fields.flatMap(([key, field]) => {
      const [, siblings] = SIBLINGS.find(([pattern]) => pattern.test([...keys, key].join('.'))) ?? [];
      const others = { ...Object.fromEntries(required), ...siblings };
      return listSlots(field.form, [...keys, key], (value) => place({ ...others, [key]: value }));
    });
  });
}

export const SCHEMA_SLOTS = listSlots(stackFileForm, [], (tree) => tree);

function makeSlot(service: string, write: (text: string) => Tree, ...values: string[]): VariableSlot {
  return {
    name: `${service} ${JSON.stringify(write('*'))}`,
    place: (text) => ({ services: { [service]: write(text) } }),
    values,
  };
}

const DATA = '/var/lib/postgresql/data';
const makeConfigSlot = (more: Record<string, Tree>): VariableSlot => ({
  name: `config ${JSON.stringify(more)}`,
  place: (text) => ({ configs: { ini: { content: `upstream ${text}`, ...more } } }),
  values: ['api:80', 'word'],
});

/** Places where a value has a meaning beyond its text, which chance would seldom find in the schema. */
export const DECIDING_SLOTS: readonly VariableSlot[] = [
  makeSlot('db', (PGDATA) => ({ environment: { PGDATA } }), `${DATA}/pgdata`, '/elsewhere'),
  makeSlot('db', (text) => ({ environment: [`POSTGRES_INITDB_WALDIR=${text}`] }), '', '/wal'),
  makeSlot('db', (command) => ({ command }), 'postgres', '-cfsync=on', 'postgres -c fsync=on', 'start.sh'),
  makeSlot('db', (text) => ({ command: ['postgres', '-c', text] }), 'config_file=/etc/pg.conf', 'fsync=on'),
  makeSlot('cache', (text) => ({ command: `redis-server ${text}` }), '--appendonly yes', '--save ""', '--sentinel'),
  makeSlot('cache', (text) => ({ command: ['redis-server', '--dir', text] }), '/data/inner', '/other'),
  makeSlot('queue', (text) => ({ entrypoint: `sh -c "${text}"` }), 'redis-server', 'exec redis-server --dir /other'),
  makeSlot('web', (URL) => ({ environment: { URL } }), 'http://api:80', 'http://user:pl4nted@api'),
  makeSlot('web', (text) => ({ 'x-pre-deploy': `migrate ${text}` }), '--all --force', '--all'),
  makeSlot('web', (text) => ({ environment: [text] }), 'A=1', 'A'),
  makeSlot('api', (text) => ({ healthcheck: { test: [text, 'check'] } }), 'CMD', 'CMD-SHELL'),
  makeSlot('api', (test) => ({ healthcheck: { test } }), 'curl localhost', 'check'),
  makeConfigSlot({}),
  makeConfigSlot({ template_driver: 'golang' }),
];

function merge(base: Tree | undefined, added: Tree): Tree {
  const isMapping = (tree?: Tree): tree is Record<string, Tree> => typeof tree === 'object' && !Array.isArray(tree);
  if (!isMapping(base) || !isMapping(added)) return added;
  return { ...base, ...Object.fromEntries(Object.entries(added).map(([key, tree]) => [key, merge(base[key], tree)])) };
}

/** What a project may name besides its .env. */
export const OTHER_FILES = { 'web.labels': 'team=shop' };

export const writeDotenv = (lines: Iterable<{ line: string }>): string =>
  Array.from(lines, ({ line }) => `${line}\n`).join('');

function isValid(tree: Tree, lines: RandomProject['lines']): boolean {
  const files = { ...OTHER_FILES, 'a.yml': JSON.stringify(tree), '.env': writeDotenv(lines.values()) };
  try {
    convertProject(loadFiles(files, { name: 'shop', toDeploy: true, toBuild: true }).project, 'shop');
    return true;
  } catch (error) {
    if (error instanceof StackFileError) return false;
    throw error;
  }
}

/** Leaves out the slots for which it finds no valid value. */
export function generateProject(random: Random, wanted: readonly VariableSlot[]): RandomProject {
  const pick = <Item>(items: readonly Item[]): Item => must(items[random.int(items.length)], 'an item');
  // Otherwise nearly each project would have a difference that an import can only name.
  const [hasTokens, hasShortForm] = [random.int(4) === 0, random.int(4) === 0];
  const envFile = () => pick<Record<string, Tree>>([{}, { env_file: hasShortForm ? '.env' : [{ path: '.env' }] }]);
  let tree: Tree = {
    'x-backup': { to: 'vault' },
    services: {
      web: {
        image: 'web:1',
        volumes: ['files:/files'],
        secrets: ['key'],
        configs: ['ini'],
        networks: ['default', 'back'],
        ...envFile(),
      },
      api: { image: 'api:1', healthcheck: { test: 'check' } },
      db: { image: 'postgres:17', volumes: [`data:${DATA}`], ...envFile() },
      cache: { image: 'redis:7', volumes: ['cache:/data'] },
      queue: { image: 'redis:7', volumes: ['queue:/data'] },
    },
    networks: { back: {} },
    volumes: { files: {}, cache: {}, queue: {}, data: pick<Tree>([{}, { 'x-standby': true }]) },
    secrets: { key: { environment: 'SESSION_KEY' } },
    configs: { ini: { content: 'text' } },
  };
  let lines: RandomProject['lines'] = new Map([['SESSION_KEY', { line: 'SESSION_KEY=pl4nted', value: 'pl4nted' }]]);
  if (random.int(3) === 0) lines.set('PGDATA', { line: `PGDATA=${DATA}/inner`, value: `${DATA}/inner` });
  const slots: string[] = [];
  for (const [at, slot] of wanted.entries()) {
    const name = hasTokens && random.int(4) === 0 ? `V${at}_TOKEN` : `V${at}`;
    const usual = pick(slot.values);
    for (const value of random.int(4) === 0 ? [pick(ODD_TEXTS), usual] : [usual]) {
      const quoted = `"${value.replace(/["\\$]/g, '\\$&')}"`;
      const isBare = /^(?![ "'])[^$]*(?<! )$/.test(value) && random.int(4) > 0;
      const line = `${name}=${isBare ? value : value.includes("'") ? quoted : pick([quoted, `'${value}'`])}`;
      const fallback = usual.replaceAll('$', '$$$$');
      const uses = [`$${name}`, `\${${name}}`, `\${${name}:-${fallback}}`, `\${${name}?}`, `\${NONE:-\${${name}}}`];
      const text = random.int(10) === 0 ? pick([`$$\${${name}}`, `\${${name}:+${fallback}}`]) : pick(uses);
      const [next, more] = [merge(tree, slot.place(text)), new Map([...lines, [name, { line, value }]])] as [
        Tree,
        typeof lines,
      ];
      if (!isValid(next, more)) continue;
      [tree, lines] = [next, more];
      slots.push(slot.name);
      break;
    }
  }
  return { compose: JSON.stringify(tree, null, 1), lines, slots };
}
