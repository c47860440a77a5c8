import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../lib/errors.js';
import type { ComposeMount } from '../../proto/gen/swarm/v1/ComposeMount.js';
import type { ComposeProject } from '../../proto/gen/swarm/v1/ComposeProject.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { STACK_LABEL } from '../labels.js';
import { listComposeRisks } from './compose.js';
import { accessTo, bound, db, formatRisks, named, record } from './testing/cluster.js';

const { call, cluster: plain } = accessTo({ volumes: [record('photos-old_db')] });
const service = (mounts: MountInput[]) => db(mounts, { name: 'photos_db', labels: { [STACK_LABEL]: 'photos' } });

/** Without mounts, it is down. */
function project(name: string, keys: string[], ...mounts: Partial<ComposeMount>[]): ComposeProject {
  const all = mounts.map((mount) => ({ type: 'volume', source: '', target: '/data', read_only: false, ...mount }));
  const containers = all.length > 0 ? [{ service: 'db', is_running: true, mounts: all, ports: [] }] : [];
  const volumes = keys.map((key) => ({ key, name: `${name}_${key}` }));
  return { name, node: 'h1', folder: `/srv/${name}`, containers, volumes };
}

async function plan(
  mounts: MountInput[],
  projects: ComposeProject[],
  { isDeployed = false, has = '', hidesHostPaths = false } = {},
) {
  const existing_volumes = [has, ...projects.flatMap(({ volumes }) => volumes.map(({ name }) => name))];
  const cluster = { ...plain, findComposeProjects: () => Promise.resolve({ projects, existing_volumes }) };
  const services = [{ spec: service(mounts), before: isDeployed ? service(mounts) : null }];
  return formatRisks(await listComposeRisks({ services, isDeploy: true, hidesHostPaths }, { cluster, call }));
}

test('a running project is a question if the stack would write to its data, and only once', async () => {
  const folder = { type: 'bind', source: '/srv/media' };
  const mounts = [bound('/srv/media/photos')];
  assert.match(
    await plan(mounts, [project('other', [], folder)]),
    /^Docker .* the folder \/srv\/media\/photos\. First/,
  );
  assert.match(await plan(mounts, [project('photos', [], folder)]), /^COMPOSE_RUNNING .*"docker compose down" in/);
  assert.match(await plan(mounts, [project('media', [], folder)]), /^COMPOSE_RUNNING/, "within the project's folder");
  assert.match(await plan([named('wiki_db')], [project('wiki', ['db'], { source: 'wiki_db' })]), /^COMPOSE_RUNNING/);
  for (const name of ['other', 'photos'])
    assert.equal(await plan(mounts, [project(name, [], folder)], { isDeployed: true }), '');
});

test('a project with a similar name is a question once it is down, unless a stack has taken its volume', async () => {
  const mounts = [named('photos_db')];
  assert.match(await plan(mounts, [project('photos-app', ['db'])]), /^EMPTY_DATA stack photos starts with/);
  assert.match(
    await plan(mounts, [project('photos-app', ['db'], { source: 'photos-app_db' })]),
    /^stack photos starts/,
  );
  assert.match(await plan(mounts, [project('wiki', ['db'])]), /^stack photos starts/);
  assert.equal(await plan(mounts, [project('photos-old', ['db'])]), '');
});

test("the host's own files, and a backup that reads a whole tree, are no conflict", async () => {
  const socket = '/var/run/docker.sock';
  const other = project(
    'other',
    [],
    { type: 'bind', source: socket },
    { type: 'bind', source: '/srv', read_only: true },
  );
  assert.equal(await plan([bound(socket), bound('/srv/photos')], [other]), '');
});

test('the volume of another project is offered only for one that would start empty', async () => {
  const mounts = [named('photos_db')];
  assert.match(await plan(mounts, [project('pictures', ['db'])]), /under the name pictures, .* "name: pictures_db"/);
  assert.equal(await plan(mounts, [project('pictures', ['db'])], { has: 'photos_db' }), '');
  assert.equal(await plan(mounts, [project('pictures', ['db'])], { isDeployed: true }), '');
});

test("another program's volume with the same key is not offered", async () => {
  const mounts = [named('photos_db')];
  assert.equal(await plan(mounts, [project('wiki', ['db'], { source: 'wiki_db', target: '/var/lib/mysql' })]), '');
  const both = await plan(mounts, [project('wiki', ['db']), project('photos-app', ['db'])]);
  assert.match(both, /photos-app_db/);
  assert.doesNotMatch(both, /wiki/);
});

test('data that Compose has in a folder or an anonymous volume is named, with the way to copy it', async () => {
  const inFolder = project('photos', [], { type: 'bind', source: '/srv/photos/data' });
  assert.doesNotMatch(await plan([named('photos_project.data')], [inFolder], { hidesHostPaths: true }), /\/srv/);
  const said = await plan([named('photos_project.data')], [inFolder]);
  assert.match(said, /^COMPOSE_RUNNING .* so db would run twice/);
  assert.match(said, /\nEMPTY_DATA .*"tar -C \/srv\/photos\/data -c \. \| swarm volume cp - h1:photos_project\.data"/);
  assert.match(await plan([], [project('photos', [], { source: 'a'.repeat(64) })]), /swarm volume cp h1:a{64} h1:NAME/);
});

test('a manager that lacks or refuses the call costs only the warnings', async () => {
  const findComposeProjects = () => Promise.reject(swarmError('UNIMPLEMENTED', { addr: 'h1', method: 'it' }));
  const proposal = { services: [{ spec: service([]), before: null }], isDeploy: true };
  assert.deepEqual(await listComposeRisks(proposal, { cluster: { ...plain, findComposeProjects }, call }), []);
});
