// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { LoadInput } from './load.js';
import { renderConfig } from './render.js';
import { loadFiles } from './testing/files.js';

const config = (text: string, more: Partial<LoadInput> = {}): string =>
  renderConfig(loadFiles({ 'a.yml': text }, more).project);

/** Texts that YAML, the interpolation or one of our printers could misread. */
const piece = fc.constantFrom(
  ...['$', '$$', '{', '}', '#', ': ', ' ', '\n', '\t', '\r', '-', '"', "'", '\\', '|', '>', '&a', '*a', '<<', '!!str'],
  ...['12e3_4', '1_000', '0x1F', '017', '.inf', '-0', 'yes', 'null', '~', 'A', 'é', '\u00a0', '\u2028', '\u007f', '😀'],
);
const text = fc.oneof(
  fc.array(piece, { maxLength: 6 }).map((pieces) => pieces.join('')),
  fc.string({ unit: 'binary' }),
);
const number = fc.oneof(fc.integer(), fc.double({ noNaN: true }), fc.constantFrom(-0, 1e21, 1e-7));
const nanoseconds = fc.nat(10 ** 15).map((value) => `${value}ns`);
const key = fc.stringMatching(/^[a-z]{1,5}$/);
const value = fc.letrec((tie) => ({
  any: fc.oneof({ maxDepth: 3 }, text, number, fc.boolean(), fc.constant(null), tie('list'), tie('map')),
  list: fc.array(tie('any'), { maxLength: 3 }),
  map: fc.dictionary(key, tie('any'), { maxKeys: 3 }),
})).any;
const service = fc.record(
  {
    image: fc.constant('nginx'),
    environment: fc.dictionary(key, fc.oneof(text, number, fc.boolean(), fc.constant(null))),
    labels: fc.dictionary(key, text),
    command: fc.array(text),
    entrypoint: fc.array(text),
    user: text,
    healthcheck: fc.record({ test: fc.tuple(fc.constant('CMD'), text), interval: nanoseconds, timeout: nanoseconds }),
    stop_grace_period: nanoseconds,
    ports: fc.uniqueArray(fc.integer({ min: 1, max: 65_535 }).map((port) => `${port}:${port}`)),
    deploy: fc.record(
      {
        replicas: fc.nat(),
        update_config: fc.record({ delay: nanoseconds, max_failure_ratio: fc.double({ min: 0, max: 1, noNaN: true }) }),
        resources: fc.record({ limits: fc.record({ memory: fc.nat() }) }),
      },
      { requiredKeys: [] },
    ),
    'x-own': value,
  },
  { requiredKeys: ['image'] },
);

/** Writes the stack as JSON, which is valid YAML. Escapes each `$`, and replaces -0, which JSON does not have. */
const written = (stack: unknown): string =>
  JSON.stringify(stack, (_, inner: unknown) => {
    if (typeof inner === 'string') return inner.replaceAll('$', '$$$$');
    return Object.is(inner, -0) ? 0 : inner;
  });

test('config: property: the output reads back as the same stack', async () => {
  await fc.assert(
    fc.property(fc.dictionary(key, service, { minKeys: 1 }), value, (services, own) => {
      const printed = config(written({ services, 'x-own': own }));
      assert.equal(config(printed), printed);
    }),
    { numRuns: 500 },
  );
});

test('config: property: a text reads back unchanged', async () => {
  await fc.assert(
    fc.property(text, (user) => {
      const command = [user];
      const printed = config(written({ services: { web: { image: 'b', command } } }));
      assert.deepEqual(loadFiles({ 'a.yml': printed }).project.services['web']?.command, command);
    }),
    { numRuns: 2000 },
  );
});

test('config: without interpolation, the output is an equivalent template', () => {
  const template = `
services:
  web:
    image: nginx:\${TAG:-1}
    command: sh -c "\${RUN:-echo a b}"
    ports: ["\${PORT}:80", "81:81"]
    volumes: ["\${DATA}:/data", "./own:/own"]
    env_file: ["\${STAGE}.env", fixed.env]
    environment: {A: "$$x", B: "\${B:-b}", C: }
    profiles: "\${PROFILE:-}"
    deploy: {replicas: "\${COUNT}"}
`;
  const files = { 'a.yml': template, 'live.env': 'S=1', 'fixed.env': 'PRICE=5$A' };
  const env = { PORT: '80', DATA: '/srv', STAGE: 'live', COUNT: '3', C: 'c$TAG' };
  const printed = renderConfig(loadFiles(files, { env, skipInterpolation: true }).project);
  const again = { ...files, 'a.yml': printed };
  assert.equal(renderConfig(loadFiles(again, { env, skipInterpolation: true }).project), printed);
  assert.equal(renderConfig(loadFiles(again, { env }).project), renderConfig(loadFiles(files, { env }).project));
});

test('config: services of active profiles are in the output, which needs no profile to deploy them', () => {
  const printed = config('services: {web: {image: b, depends_on: [db]}, db: {image: b, profiles: [x]}}', {
    profiles: ['x'],
  });
  assert.deepEqual(Object.keys(loadFiles({ 'a.yml': printed }).project.services).sort(), ['db', 'web']);
});
