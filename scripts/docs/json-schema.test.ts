// Tier: promises
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Ajv } from 'ajv';
import { parse } from 'yaml';
import { listAlternatives, type ValueForm } from '../../stackfiles/schema/form.js';
import { StackFileError, type ProblemCode } from '../../stackfiles/problems.js';
import { stackFileForm } from '../../stackfiles/schema/stack.js';
import { loadFiles, web } from '../../stackfiles/testing/files.js';
import { ROOT } from '../tidy/project.js';
import { jsonSchema } from './json-schema.js';

const FOR_EDITORS = ['doNotSuggest', 'errorMessage', 'patternErrorMessage'];
const ajv = new Ajv({ allErrors: true, allowUnionTypes: true, keywords: FOR_EDITORS });
const validate = ajv.compile(jsonSchema(stackFileForm));

const errorsOf = (file: unknown) => (validate(file) === true ? [] : (validate.errors ?? []));
const asEditorReads = (text: string): unknown => parse(text, { merge: true, logLevel: 'error' });

/** Replaces each number and boolean with a variable. */
function withVariables(file: unknown): unknown {
  const replace = (_: string, value: unknown) => (['number', 'boolean'].includes(typeof value) ? '${VAR}' : value);
  return JSON.parse(JSON.stringify(file, replace));
}

for (const folder of ['stackfiles/testdata', 'stackfiles/testdata/compare', 'stackfiles/examples']) {
  test(`schema: accepts the files in ${folder}, also with variables for numbers and booleans`, () => {
    const names = readdirSync(join(ROOT, folder)).filter((name) => /\.(yml|golden)$/.test(name));
    assert.ok(names.length > 0);
    for (const name of names) {
      const file = asEditorReads(readFileSync(join(ROOT, folder, name), 'utf8'));
      assert.deepEqual(errorsOf(file), [], name);
      assert.deepEqual(errorsOf(withVariables(file)), [], `${name} with variables`);
    }
  });
}

test('schema: accepts include and extends, and an override file that only changes a part', () => {
  const files = {
    'a.yml': `include: [b.yml, {path: [b.yml], project_directory: .}]\n${web('extends: db, volumes: ["./a:/a"], deploy: {x-autoscale: {max: 2, cpu: 70%}}')}`,
    'b.yml': 'services: {db: {extends: {service: base, file: c.yml}}}',
    'c.yml': 'services: {base: {image: b}}',
    'd.yml': 'services: {web: {deploy: {x-autoscale: {max: 3}}}}',
  };
  loadFiles(files, { names: ['a.yml', 'd.yml'] });
  for (const text of Object.values(files)) assert.deepEqual(errorsOf(asEditorReads(text)), [], text);
});

const MISTAKES: readonly [file: string, place: string][] = [
  ['web: {image: b}', ''],
  ['services: [web]', '/services'],
  ['services: {"my web": {image: b}}', '/services'],
  [web('enviroment: {A: b}'), '/services/web'],
  [web('replicas: 2'), '/services/web'],
  [web('x-rebalance: often'), '/services/web/x-rebalance'],
  [web('deploy: {x-ready: [/up]}'), '/services/web/deploy/x-ready'],
  [web('ports: "80:80"'), '/services/web/ports'],
  [web('ports: [{published: 80}]'), '/services/web/ports/0'],
  [web('ports: [{target: 70000}]'), '/services/web/ports/0/target'],
  [web('environment: [{A: b}]'), '/services/web/environment/0'],
  [web('user: 1000'), '/services/web/user'],
  [web('restart: sometimes'), '/services/web/restart'],
  [web('read_only: maybe'), '/services/web/read_only'],
  [web('stop_grace_period: 30'), '/services/web/stop_grace_period'],
  [web('mem_limit: 2 gigs'), '/services/web/mem_limit'],
  [web('volume_driver: nfs'), '/services/web/volume_driver'],
  [web('depends_on: {db: {condition: healthy}}'), '/services/web/depends_on/db/condition'],
  [web('deploy: {replicas: two}'), '/services/web/deploy/replicas'],
  [web('deploy: {replicas: -1}'), '/services/web/deploy/replicas'],
  [web('deploy: {replicas: 1.5}'), '/services/web/deploy/replicas'],
  [web('deploy: {mode: Global}'), '/services/web/deploy/mode'],
  [web('deploy: {x-autoscale: {max: 3, cpu: high}}'), '/services/web/deploy/x-autoscale/cpu'],
  [web('deploy: {placement: {constraints: [node.role=worker]}}'), '/services/web/deploy/placement/constraints/0'],
  [web('tty: true', 'secrets: {key: {content: x}}'), '/secrets/key'],
];

test('schema: refuses typical mistakes at their place, as the readers do', () => {
  for (const [text, place] of MISTAKES) {
    assert.throws(() => loadFiles({ 'a.yml': text }), StackFileError, text);
    const places = new Set(errorsOf(asEditorReads(text)).map(({ instancePath }) => instancePath));
    assert.deepEqual([...places], [place], text);
  }
});

const SCALARS = [
  ...[null, true, false, -1, 0, 0.5, 80, 1001, 70_000],
  ...['', 'a', '/a', '-1', '0', '80', '0.5', '0440', '1-2', '70%', '1m30s', '1.5GiB', 'Yes', 'off', 'TCP', '10.0.0.1'],
  ...['a=b', 'a==b', 'a:10.0.0.1', 'all', 'host', 'none', 'no', 'always', 'on-failure:2', 'if_not_present', '@daily'],
];
const SAMPLES: readonly unknown[] = [...SCALARS, [], ['a'], [80], ['a:10.0.0.1'], [{}], {}, { a: 'a' }, { a: 80 }];

/** Makes a whole file that has `value` at one place. */
type Place = (value: unknown) => unknown;

/** Enters a form that several keys share only once. */
function placesIn(form: ValueForm, place: Place, seen = new Set<ValueForm>()): Place[] {
  if (form.kind === 'refused') return [];
  const inner = listAlternatives(form).flatMap((choice) => {
    if (seen.has(choice)) return [];
    seen.add(choice);
    if (choice.kind === 'list') return placesIn(choice.item, (value) => place([value]), seen);
    if (choice.kind === 'map') return placesIn(choice.value, (value) => place({ a: value }), seen);
    if (choice.kind !== 'record') return [];
    return Object.entries(choice.fields).flatMap(([key, field]) =>
      placesIn(field.form, (value) => place({ [key]: value }), seen),
    );
  });
  return [place, ...inner];
}

/** Problems that the rest of a file would solve. */
const INCOMPLETE: readonly ProblemCode[] = ['MISSING', 'REFERENCE', 'FILE', 'ENV_FILE'];

function isRead(text: string): boolean {
  try {
    loadFiles({ 'a.yml': text }, { toBuild: true });
    return true;
  } catch (error) {
    if (!(error instanceof StackFileError)) throw error;
    return error.problems.every(({ code }) => INCOMPLETE.includes(code));
  }
}

test('schema: refuses no value that a reader accepts, at any key', () => {
  const [, ...places] = placesIn(stackFileForm, (value) => value);
  assert.ok(places.length > 200);
  const disputed = places
    .flatMap((place) => SAMPLES.map(place))
    .filter((file) => errorsOf(file).some(({ keyword }) => keyword !== 'required'))
    .map((file) => JSON.stringify(file))
    .filter(isRead);
  assert.deepEqual(disputed, []);
});

test('schema: accepts our keys of a service beside image and under deploy', () => {
  const keys = 'x-route: a.example.com:80, x-canary: {tasks: 1}, x-ready: /up, x-pre-deploy: migrate';
  for (const text of [web(keys), web(`deploy: {${keys}}`)]) assert.deepEqual(errorsOf(asEditorReads(text)), [], text);
});
