import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { formatDotenvLine, parseDotenv } from './dotenv.js';
import type { LoadInput } from '../load.js';
import { loadFiles, refusal, web, type Files } from '../testing/files.js';

const lines: [text: string, expected: Record<string, string>][] = [
  ['A=1\n\n# comment\n  B = 2 \nexport C=3\r\nD: 4', { A: '1', B: '2', C: '3', D: '4' }],
  [
    'A=VAL # comment\nB=VAL# none\nC="VAL # none"\nD="VAL" # comment\nE= # comment\nF=#alerts\nG=#a #b',
    { A: 'VAL', B: 'VAL# none', C: 'VAL # none', D: 'VAL', E: '', F: '#alerts', G: '#a' },
  ],
  ['A=$2y$05$.x\nB=$(hostname) $', { A: '$2y$05$.x', B: '$(hostname) $' }],
  ["A='$OTHER'\nB='Let\\'s go'\nC='a\\tb'", { A: '$OTHER', B: "Let's go", C: 'a\\tb' }],
  ['A="a\\tb\\n"\nB="{\\"x\\": 1}"\nC=a\\tb\nD="\\$X"', { A: 'a\tb\n', B: '{"x": 1}', C: 'a\\tb', D: '$X' }],
  ['A="two\nlines"\nB=2', { A: 'two\nlines', B: '2' }],
  [
    'A=1\nB=$A-${SHELL_SET}-${NO:-d}\nC=$$A\nSHELL_SET=file\nD=$SHELL_SET',
    { A: '1', B: '1-shell-d', C: '$A', SHELL_SET: 'file', D: 'shell' },
  ],
  ['SHELL_SET\nNOT_SET\nconstructor\nA=', { SHELL_SET: 'shell', A: '' }],
  ['', {}],
];
for (const [text, expected] of lines) {
  test(`dotenv: ${JSON.stringify(text)}`, () => {
    const { variables, errors } = parseDotenv(text, { SHELL_SET: 'shell' });
    assert.deepEqual([Object.fromEntries(variables), errors], [expected, []]);
  });
}

const broken: [text: string, expected: Record<string, string>, errors: string[]][] = [
  ['A=1\nnot ok\n\nB=2', { A: '1', B: '2' }, ['2: "not ok" is not NAME=value']],
  ['A=1\nB="open\nC="x', { A: '1' }, ['2: B: "x" follows the closing quote']],
  ['B="open\nC=3\nD=\'', { C: '3' }, ['1: B: the closing " is missing', "3: D: the closing ' is missing"]],
  [
    'A=1\nA=${',
    {},
    ['2: A: invalid interpolation format: after ${ a variable name must follow: write $$ for a dollar sign'],
  ],
  ['A="x" y\nB=1', { B: '1' }, ['1: A: "y" follows the closing quote']],
];
for (const [text, expected, errors] of broken) {
  test(`dotenv: leaves out what it cannot read: ${JSON.stringify(text)}`, () => {
    const file = parseDotenv(text, {});
    assert.deepEqual(Object.fromEntries(file.variables), expected);
    assert.deepEqual(
      file.errors.map(({ line, message }) => `${line}: ${message}`),
      errors,
    );
  });
}

test('dotenv: warns about a value with a variable that is not set', () => {
  const [warning] = parseDotenv('A=1\nPASSWORD=a$abc', {}).warnings;
  assert.deepEqual(warning, {
    line: 2,
    name: 'PASSWORD',
    message: 'PASSWORD: the value names "abc", not set: write $$ for a dollar sign',
    unset: ['abc'],
  });
});

test('dotenv: property: any text is read, line by line', async () => {
  const piece = fc.constantFrom('A', '=', '"', "'", '\\', '$', '{', '}', '#', ' ', '\n', '\r\n', 'export ', ':-', 'x');
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      const text = pieces.join('');
      const { errors } = parseDotenv(text, {});
      for (const { line } of errors) assert.ok(line >= 1 && line <= text.split('\n').length);
    }),
  );
});

const quoted: Files = { 'q.env': 'Q="x $Y"\nP=plain' };
const environment = (keys: string, files: Files = quoted, env = {}) =>
  loadFiles({ 'a.yml': web(keys), ...files }, { env }).project.services['web']?.environment;

test("env_file: Docker's dialect takes values literally, and notes where that makes a difference", () => {
  assert.deepEqual(environment('env_file: q.env'), { P: 'plain', Q: '"x $Y"' });
  const files = { 'q.env': 'AFTER=a \nBEFORE= b\nINSIDE=a b\nNONE=\nHASH=$2y$05$ab\nOPEN="a\nOWN=$A' };
  const { source } = loadFiles({ 'a.yml': web('env_file: q.env, environment: {OWN: b}'), ...files }).project;
  assert.deepEqual(source.ambiguousEnvFiles, new Map([['q.env', new Set(['AFTER', 'BEFORE', 'OPEN'])]]));
});

/** The values are those of `docker compose config` 2.40.1, with DB=db in `.env`. */
const composeValues: [text: string, expected: Record<string, string>][] = [
  [
    'A="${DB}"\nB=\'${DB}\'\nC=$DB\nD=${NO:-d}\nE=$$DB\nF="\\$DB"',
    { A: 'db', B: '${DB}', C: 'db', D: 'd', E: '$DB', F: '$DB' },
  ],
  ['A=x # c\nB=x# c\nC="x # c" # d\nD=#x\nG=""#c', { A: 'x', B: 'x# c', C: 'x # c', D: '#x', G: '' }],
  [
    'A="x"\r\nB=y \r\n# c\r\nC=\'z\' # c\r\nD="1\r\n2"\r\nE=\r\nDB\r\n',
    { A: 'x', B: 'y', C: 'z', D: '1\r\n2', DB: 'db', E: '' },
  ],
  ['export A=1\nB = 2\nC: 3\n  D= 4  ', { A: '1', B: '2', C: '3', D: '4' }],
  ['A=1\nB=${A}2\nDB=own\nC=$DB', { A: '1', B: '12', C: 'db', DB: 'own' }],
  ['A={"a": "b"}\nB=a"b"\nC=it\'s\nD=a=b', { A: '{"a": "b"}', B: 'a"b"', C: "it's", D: 'a=b' }],
];
for (const [text, expected] of composeValues)
  test(`env_file: Compose's dialect reads ${JSON.stringify(text)}`, () => {
    const files = { 'a.yml': web('env_file: app.env'), 'app.env': text, '.env': 'DB=db' };
    const { project, warnings } = loadFiles(files, { envFileDialect: 'compose' });
    assert.deepEqual([project.services['web']?.environment, warnings], [expected, []]);
  });

test('env_file: the short form is read like Compose does if Docker would refuse the file', () => {
  const files = { 'q.env': "PORT = '80'  # comment\nexport HASH=$2y$05$ab\nPLAIN=x" };
  assert.deepEqual(environment('env_file: q.env', files), { HASH: '$2y$05$ab', PLAIN: 'x', PORT: '80' });
  assert.deepEqual(loadFiles({ 'a.yml': web('env_file: q.env'), ...files }).warnings, [
    'q.env:1: variable "PORT " contains white space, which Docker refuses: the file is read as Compose does',
  ]);
});

test('env_file: the long form interprets values, except with format raw', () => {
  assert.deepEqual(environment('env_file: [{path: q.env}]', quoted, { Y: 'y' }), { P: 'plain', Q: 'x y' });
  assert.deepEqual(environment('env_file: [{path: q.env, format: raw}]'), { P: 'plain', Q: '"x $Y"' });
  assert.deepEqual(loadFiles({ 'a.yml': web('env_file: [{path: q.env, format: raw}]'), ...quoted }).warnings, []);
});

test('env_file: an optional file may be missing; later files and environment take precedence', () => {
  const files = { 'one.env': 'A=1\nB=1\nC=1', 'two.env': 'B=2\nC=2' };
  const keys = 'env_file: [one.env, {path: gone.env, required: false}, {path: two.env}], environment: {C: 3}';
  assert.deepEqual(environment(keys, files), { A: '1', B: '2', C: '3' });
});

test('env_file: environment takes precedence even if a later file adds the env file', () => {
  const files = {
    'a.yml': web('environment: {A: from-environment}'),
    'b.yml': web('env_file: x.env'),
    'x.env': 'A=from-file',
  };
  const { project } = loadFiles(files, { names: ['a.yml', 'b.yml'] });
  assert.deepEqual(project.services['web']?.environment, { A: 'from-environment' });
});

test('label_file: labels take precedence over those of files', () => {
  const { project } = loadFiles({ 'a.yml': web('label_file: l, labels: {b: own}'), l: 'a="1 2"\nb=file' });
  assert.deepEqual(project.services['web']?.labels, { a: '1 2', b: 'own' });
});

const refused: [keys: string, message: string][] = [
  ['env_file: [{path: gone.env}]', 'a.yml:2:29: services.web.env_file[0]: cannot read gone.env: no such file'],
  ['env_file: [{required: false}]', 'a.yml:2:29: services.web.env_file[0]: "path" must be given'],
  ['env_file: [{path: q.env, format: json}]', 'a.yml:2:51: services.web.env_file[0].format: "json" is not one of raw'],
  ['label_file: gone', 'a.yml:2:30: services.web.label_file: cannot read gone: no such file'],
];
for (const [keys, message] of refused) {
  test(`env_file: refuses: ${keys}`, () => {
    assert.equal(
      refusal(() => loadFiles({ 'a.yml': web(keys), ...quoted })),
      message,
    );
  });
}

const user = (files: Files, more: Parameters<typeof loadFiles>[1] = {}) =>
  loadFiles({ 'a.yml': web('user: "$U-${COMPOSE_PROJECT_NAME-}"'), ...files }, more).project.services['web']?.user;

test('.env: adds variables that the environment does not have; other env files replace it', () => {
  assert.equal(user({ '.env': 'U=file' }), 'file-');
  assert.equal(user({ '.env': 'U=file' }, { env: { U: 'shell' } }), 'shell-');
  assert.equal(user({ '.env': 'U=file', one: 'U=1', two: 'U=2' }, { envFiles: ['one', 'two'] }), '2-');
});

test('.env: an unreadable file of the command line is refused', () => {
  assert.equal(
    refusal(() => user({}, { envFiles: ['gone'] })),
    'gone:1:1: cannot read gone: no such file',
  );
});

test('name: $COMPOSE_PROJECT_NAME is the name of the stack, or the one in the files', () => {
  const named = { 'a.yml': `name: mine\n${web('user: "$COMPOSE_PROJECT_NAME"')}` };
  const of = (more: object) => loadFiles(named, more).project;
  assert.equal(of({}).services['web']?.user, 'mine');
  assert.equal(of({ name: 'given' }).services['web']?.user, 'given');
  assert.equal(of({}).name, 'mine');
});

const profiled = `services:
  always: {image: b}
  one: {image: b, profiles: [test], depends_on: [two]}
  two: {image: b, profiles: [test, debug]}
  three: {image: b, profiles: [debug, more], depends_on: {one: {required: false}}}`;
const active = (more: object): string[] => Object.keys(loadFiles({ 'a.yml': profiled }, more).project.services).sort();

test('profiles: services without a profile or with an active one are kept', () => {
  assert.deepEqual(active({}), ['always']);
  assert.deepEqual(active({ profiles: ['test'] }), ['always', 'one', 'two']);
  assert.deepEqual(active({ env: { COMPOSE_PROFILES: 'more, debug' } }), ['always', 'three', 'two']);
  assert.deepEqual(active({ profiles: ['*'] }), ['always', 'one', 'three', 'two']);
  const both = { profiles: ['test'], env: { COMPOSE_PROFILES: 'debug' } };
  assert.deepEqual(active(both), ['always', 'one', 'two'], 'those of the command line stand in place of the others');
});

test("profiles: '' is active unless another one is chosen", () => {
  const text = "services: {one: {image: b, profiles: ['', more]}, two: {image: b, profiles: [debug]}}";
  const names = (more: Partial<LoadInput>) => Object.keys(loadFiles({ 'a.yml': text }, more).project.services);
  assert.deepEqual(names({}), ['one']);
  assert.deepEqual(names({ env: { COMPOSE_PROFILES: 'debug' } }), ['two']);
  assert.deepEqual(names({ profiles: ['debug'] }), ['two']);
});

test('profiles: a service cannot wait for one that is left out', () => {
  const text = 'services:\n  web: {image: b, depends_on: [db]}\n  db: {image: b, profiles: [x]}';
  assert.equal(
    refusal(() => loadFiles({ 'a.yml': text })),
    'a.yml:2:19: services.web.depends_on: "db" cannot be waited for: its profiles are not active: name one with --profile, or write "required: false"',
  );
});

test('profiles: an inactive service may name missing files and have unsupported keys', () => {
  const debug = 'debug: {image: d, profiles: [debug], env_file: gone.env, network_mode: "container:a", build: .}';
  const text = `services:\n  web: {image: b}\n  ${debug}`;
  const { project, warnings } = loadFiles({ 'a.yml': text });
  assert.deepEqual([Object.keys(project.services), warnings], [['web'], []]);
  const problems = refusal(() => loadFiles({ 'a.yml': text }, { profiles: ['debug'] })).split('\n');
  assert.equal(problems.length, 2);
});

test('name: an empty $COMPOSE_PROJECT_NAME counts as unset', () => {
  const files = { 'a.yml': `name: mine\n${web('user: "$COMPOSE_PROJECT_NAME"')}`, '.env': 'COMPOSE_PROJECT_NAME=' };
  const { name, project } = loadFiles(files);
  assert.deepEqual([name, project.services['web']?.user], ['mine', 'mine']);
  assert.equal(loadFiles({ ...files, 'a.yml': web('user: x') }).name, undefined);
});

test('profiles: the secrets of a route stay or go with its service', () => {
  const text = `services:
  web: {image: b, x-route: ["a.example.com:80,certificate=pem", {host: b.example.com, port: 80, users: staff}]}
  debug: {image: d, profiles: [debug], secrets: [pem, staff], deploy: {x-route: "c.example.com:80,users=admins"}}
secrets: {pem: {external: true}, staff: {external: true}, admins: {file: gone}}`;
  assert.deepEqual(Object.keys(loadFiles({ 'a.yml': text }, { toDeploy: true }).project.secrets), ['pem', 'staff']);
});

test('profiles: secrets and configs that only inactive services use are left out', () => {
  const text = `services:
  web: {image: b, secrets: [both]}
  debug: {image: d, profiles: [debug], secrets: [both, {source: key}], configs: [c]}
secrets: {key: {file: gone}, both: {environment: S}, none: {environment: S}}
configs: {c: {file: gone}}`;
  const { secrets, configs } = loadFiles({ 'a.yml': text }, { env: { S: 's' }, toDeploy: true }).project;
  assert.deepEqual([Object.keys(secrets), configs], [['both', 'none'], {}]);
});

test('dotenv: a formatted line reads back as its value', async () => {
  const value = fc.string({ unit: fc.constantFrom(...'an ä#$\\\'"{}=\n\r\t') });
  await fc.assert(
    fc.property(value, (text) => parseDotenv(formatDotenvLine('A', text), {}).variables.get('A') === text),
  );
});
