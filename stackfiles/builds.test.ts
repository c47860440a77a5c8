import assert from 'node:assert/strict';
import test from 'node:test';
import { withBuiltImages } from './builds.js';
import { convertProject } from './convert/convert.js';
import type { LoadInput } from './load.js';
import { loadFiles, refusal, web, type Files } from './testing/files.js';

const load = (files: Files, more: Partial<LoadInput> & { names?: string[] } = {}) =>
  loadFiles(files, { toDeploy: true, toBuild: true, ...more });
const NOTHING_MORE = { service: 'web', imageNames: [], secrets: [], constraints: [] };

test('builds: paths start at the file that has them, and a Dockerfile at its context', () => {
  const { builds, warnings } = load({
    'a.yml': `include: [api/b.yml]
services:
  web: {build: {context: web, dockerfile: ../Dockerfile}}
  git: {build: {context: "https://example.com/a.git#main", dockerfile: deploy/Dockerfile}}
  db: {image: d}`,
    'api/b.yml': 'services: {api: {build: .}, job: {build: {target: job}}}',
  });
  assert.deepEqual(
    builds.map(({ service, context, dockerfile }) => [service, context, dockerfile]),
    [
      ['api', '/stack/api', undefined],
      ['git', 'https://example.com/a.git#main', 'deploy/Dockerfile'],
      ['job', '/stack/api', undefined],
      ['web', '/stack/web', '/stack/Dockerfile'],
    ],
  );
  assert.deepEqual(warnings, []);
});

test('builds: a later file keeps the context and the arguments of an earlier one', () => {
  const files = {
    'a.yml': 'services: {web: {build: app}}',
    'b.yml': 'services: {web: {build: {dockerfile: D, args: [A=1, B=1, FROM_ENV, UNSET]}}}',
    'c.yml': 'services: {web: {build: {dockerfile_inline: FROM b, args: {B: 2, EMPTY: ""}}}}',
    '.env': 'FROM_ENV=3',
  };
  assert.deepEqual(load(files, { names: ['a.yml', 'b.yml', 'c.yml'] }).builds, [
    {
      ...NOTHING_MORE,
      context: '/stack/app',
      dockerfile_inline: 'FROM b',
      args: { A: '1', B: '2', EMPTY: '', FROM_ENV: '3' },
    },
  ]);
});

test('builds: keys without effect get a warning, and mistakes are refused at their place', () => {
  assert.deepEqual(load({ 'a.yml': web('build: {sbom: true}') }).warnings, [
    'a.yml:2:32: services.web.build.sbom has no effect. Nodes get the image without attestations.',
  ]);
  const mistakes: [keys: string, message: RegExp][] = [
    ['build: {contxt: .}', /unknown key "contxt": did you mean "context"/],
    ['build: {dockerfile: a, dockerfile_inline: b}', /exclude each other/],
    ['build: {additional_contexts: {base: "service:db"}}', /"service:db" names a service that does not exist/],
    ['build: {secrets: [none]}', /there is no secret "none"/],
    ['build: {secrets: [theirs]}', /"theirs" is external/],
    ['build: {platforms: [linux/amd64]}, platform: linux/arm64', /"platforms" lacks linux\/arm64/],
  ];
  for (const [keys, message] of mistakes) {
    const files = { 'a.yml': web(keys, 'secrets: {theirs: {external: true}}') };
    const said = refusal(() => load(files));
    assert.match(said, /^a\.yml:2:\d+: services\.web\.build/);
    assert.match(said, message);
    assert.deepEqual(load(files, { toBuild: false }).warnings, [
      'Ignoring unsupported options: build',
      'To build the images and send them to the nodes, use "swarm stack deploy --build"',
    ]);
  }
});

test('builds: services run the built image, and the cluster gets no secret that only builds use', () => {
  const text = `services:
  web: {image: app, build: {secrets: [both, {source: token, target: npm}]}, secrets: [both], x-pre-deploy: migrate}
  worker: {image: "app:latest"}
  zoo: {image: other}
secrets: {both: {file: key}, token: {environment: TOKEN}, spare: {file: key}}`;
  const { project, builds } = load({ 'a.yml': text, key: 'k' }, { env: { TOKEN: 't' } });
  assert.deepEqual(builds[0]?.secrets, [
    { key: 'both', id: 'both', file: '/stack/key' },
    { key: 'token', id: 'npm', value: 't' },
  ]);
  const built = builds.map((build) => ({ build, name: 'built:1' }));
  const { services, secrets } = convertProject(withBuiltImages(project, built, 'st'), 'st');
  const containers = services.map(({ task_template }) => task_template?.container_spec);
  assert.deepEqual(
    containers.map((container) => `${container?.image} ${container?.never_pull}`),
    ['built:1 true', 'built:1 true', 'built:1 true', 'other:latest false'],
  );
  assert.deepEqual(
    secrets.map(({ key }) => key),
    ['both', 'spare'],
  );
});

test('builds: the cluster gets a secret that a build and a route use', () => {
  const text = `services:
  web: {image: app, build: {secrets: [staff, admins]}, x-route: "a.example.com:80,users=staff"}
  api: {image: api, deploy: {labels: {swarm-ts.route: "b.example.com:80,users=st_admins"}}}
secrets: {staff: {file: users}, admins: {file: users}}`;
  const { project, builds } = load({ 'a.yml': text, users: 'ann:a-long-password' }, { name: 'st' });
  const built = builds.map((build) => ({ build, name: 'built:1' }));
  assert.deepEqual(Object.keys(withBuiltImages(project, built, 'st').secrets), ['admins', 'staff']);
});
