// Tier: promises
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { runHelper } from '../../host/run-program.js';
import { buildingSwarm, formatDigest } from '../testing/building-swarm.js';

const PLAN = 'stack plan --build';
const DEPLOY = 'stack deploy --build';
const BASE = String.raw`swarm\.internal/shop/zbase:[0-9a-f]{20}`;
const listBuilt = (output: string): string => output.match(/(?<=^Building )\w+/gm)?.join() ?? '';

test("a build that starts from another service's image waits for it, and gets it by its content", async (t) => {
  const { write, swarm } = await buildingSwarm(t);
  const planWith = (web: string, base: string, dockerfile: string, code = 0): Promise<string> => {
    write({
      'compose.yaml': `services: {web: {build: {context: web, ${web}}}, zbase: {${base}}}`,
      'web/Dockerfile': dockerfile,
      'base/Dockerfile': 'FROM node:26',
    });
    return swarm(PLAN, code);
  };
  for (const [web, base, dockerfile, expected] of [
    ['pull: true', 'build: base, image: acme', 'FROM docker.io/acme:latest AS app', `^FROM ${BASE} AS app$`],
    [
      'args: [A=shop-zbase]',
      'build: base, profiles: [x]',
      'ARG A=a\nFROM b\nCOPY --from=b . .\nFROM $A',
      `^FROM ${BASE}$`,
    ],
    ['', 'build: {context: base, tags: ["a:1"]}', 'FROM b\nCOPY --from=a:1 /a /', `^COPY --from=${BASE} /a /$`],
    ['additional_contexts: {b: "service:zbase"}', 'build: base', 'FROM b', `context=b=docker-image://${BASE}`],
  ] as const) {
    const output = await planWith(web, base, dockerfile);
    assert.equal(listBuilt(output), 'zbase,web', output);
    assert.match(output, new RegExp(expected, 'm'));
    assert.doesNotMatch(output, /--pull/);
    assert.equal(output.includes('shop_zbase'), !base.includes('profiles'));
  }
  // This image only takes the name of its own base.
  assert.equal(listBuilt(await planWith('', 'build: base, image: "node:26"', 'FROM node:26')), 'web,zbase');
  const circle = await planWith('tags: ["node:26"]', 'build: base, image: acme', 'FROM acme', 1);
  assert.match(circle, /web needs zbase, which needs web/);
  assert.equal(listBuilt(circle), '');
  assert.match(await planWith('additional_contexts: {b: "service:zbase"}', 'image: a', 'FROM b', 1), /has no "build"/);
});

test('a build gets a sealed secret, which nothing prints, and the builder fetches its own tokens', async (t) => {
  const { write, swarm, world } = await buildingSwarm(t);
  write({
    'compose.yaml': 'services: {web: {build: {context: web, secrets: [npm]}}}\nsecrets: {npm: {environment: NPM}}',
    'web/Dockerfile': 'FROM scratch',
    '.env': 'NPM=first-value',
  });
  assert.doesNotMatch(await swarm('stack env import shop'), /Plain|Warning/);
  write({ '.env': null });
  const output = await swarm(DEPLOY);
  assert.match(output, /^secret \$\{stored:NPM\} of 11 characters$/m);
  assert.match(output, /^BUILDKIT_NO_CLIENT_TOKEN=1$/m);
  assert.match(await swarm(`${PLAN} --set-env NPM=the-second-value`), /^secret \$\{stored:NPM\} of 16 characters$/m);
  const { stackRevisions, stackDefinitions, services } = world.store.view;
  const stored = JSON.stringify([...stackRevisions.values(), ...stackDefinitions.values(), ...services.values()]);
  assert.doesNotMatch(output + stored, /first-value/);
});

test('a deploy asks once before a build goes without the imported .env that it would copy', async (t) => {
  const { write, swarm } = await buildingSwarm(t);
  const compose = (build = ''): string => `services: {web: {build: {context: ., ${build}}, environment: [DB=$DB]}}`;
  const env = 'DB=db\nVITE_API_URL=https://shop.example.com';
  write({ 'compose.yaml': compose(), Dockerfile: 'FROM scratch\nCOPY . .\nRUN vite build', '.env': env });
  assert.match(
    await swarm('stack env import shop'),
    /may read VITE_API_URL from[^]*Plain, and not sealed: VITE_API_URL/,
  );
  await swarm(DEPLOY);
  const question = /build of shop_web copies .*\.env.* VITE_API_URL.*--accept build-variable/;
  write({ '.env': 'VITE_API_URL=http://localhost' });
  assert.match(await swarm(DEPLOY, 1), question);
  write({ '.env': null });
  assert.match(await swarm(DEPLOY, 1), question);
  for (const harmless of [
    { 'compose.yaml': compose('args: [VITE_API_URL]') },
    { 'compose.yaml': compose(), '.dockerignore': '.env*' },
    { '.dockerignore': null, Dockerfile: 'FROM scratch\nCOPY src *.json ./\nCOPY --from=a . .' },
  ] as Record<string, string | null>[]) {
    write(harmless);
    await swarm(DEPLOY);
  }
  write({ Dockerfile: 'FROM scratch\nCOPY [".env*", "./"]' });
  await swarm(DEPLOY, 1);
  await swarm(`${DEPLOY} --accept build-variable`);
  write({ 'index.html': 'new' });
  await swarm(DEPLOY);
});

test('the id of the commit changes only the services that use it', async (t) => {
  const { write, swarm, cwd, world } = await buildingSwarm(t);
  write({
    'compose.yaml': 'services: {web: {image: a, environment: [SWARM_COMMIT]}, db: {image: b}}',
    '.env': 'SWARM_COMMIT=dev\nOTHER=1',
  });
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=Bo', '-c', 'user.email=bo@example.com', ...args], { cwd })
      .toString()
      .trim();
  git('init', '-q');
  for (const before of ['stack ls', 'stack ls', 'stack env import shop']) {
    git('commit', '-q', '--allow-empty', '-m', 'A change');
    await swarm(before, 0, { runHelper });
    assert.doesNotMatch(
      await swarm('stack deploy', 0, { runHelper }),
      /Updating service shop_db|Warning:.*SWARM_COMMIT/,
    );
    const { env } = world.named('shop_web').spec.task_template.container_spec;
    assert.deepEqual(env, [`SWARM_COMMIT=${git('rev-parse', 'HEAD')}`]);
  }
});

test('an imported HOME is plain, so a deploy without one of its own can mount below it', async (t) => {
  const { write, swarm } = await buildingSwarm(t);
  write({ 'compose.yaml': 'services: {web: {image: a, volumes: ["${HOME}/data:/data"]}}', '.env': 'HOME=/home/ana' });
  await swarm('stack env import shop', 0, { env: { HOME: '/home/ana' } });
  assert.match(await swarm('stack plan --verbose'), /\/home\/ana\/data/);
});

test('images and base images whose tags have moved are listed, and --pull pulls the bases', async (t) => {
  const { write, swarm, registry, pulled } = await buildingSwarm(t);
  for (const image of ['db:1', 'node:26', 'nginx:1']) registry.set(image, formatDigest(1));
  pulled.set('node:26', formatDigest(1));
  write({
    'compose.yaml': 'services: {web: {build: web}, db: {image: "db:1"}, mail: {image: "mail:1"}}',
    'web/Dockerfile': 'FROM node:26 AS build\nFROM unused:1\nFROM nginx:1\nCOPY --from=build /a /a',
  });
  await swarm(DEPLOY);
  const list = async (): Promise<string[]> =>
    (await swarm("image outdated --format '{{.Service}} {{.Image}} {{.Kind}} {{.Status}}'")).match(/^shop.*/gm) ?? [];
  const unknown = 'shop_mail mail:1 image unknown';
  assert.deepEqual(await list(), [unknown]);
  for (const image of registry.keys()) registry.set(image, formatDigest(2));
  const [db, nginx, node] = ['shop_db db:1 image', 'shop_web nginx:1 base', 'shop_web node:26 base'];
  assert.deepEqual(await list(), [`${db} outdated`, unknown, `${nginx} outdated`, `${node} outdated`]);
  assert.match(await swarm('image outdated shop'), /swarm stack deploy --build --pull/);
  assert.deepEqual((await swarm(`${DEPLOY} --pull`)).match(/^docker pull.*/gm), [
    'docker pull --platform=linux/amd64 -- node:26',
  ]);
  pulled.set('node:26', formatDigest(2));
  await swarm(DEPLOY);
  assert.deepEqual(await list(), [unknown]);
});
