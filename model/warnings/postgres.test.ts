import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { named, risks } from './testing/cluster.js';

const [HOME, DATA] = ['/var/lib/postgresql', '/var/lib/postgresql/data'];
const OFFICIAL_17 = { Env: ['PG_MAJOR=17', `PGDATA=${DATA}`], Volumes: { [DATA]: {} } };
const OFFICIAL_18 = { Env: ['PG_MAJOR=18', `PGDATA=${HOME}/18/docker`], Volumes: { [HOME]: {} } };
const HARDENED_17 = { Env: [`PGDATA=${HOME}/17/data`] };

function database(image: string, targets: string[], more: object = {}) {
  const mounts = targets.map((target, index) => named(`v${index}`, target));
  return makeServiceSpec({ name: 'db', task_template: { container_spec: { image, mounts, ...more } } });
}
/** Without `config`, the image cannot be read. */
const plan = (image: string, config: object | undefined, targets: string[], more: object = {}): Promise<string> =>
  risks(database(image, targets, more), { images: config ? { [image]: config } : {} });

test('PostgreSQL 18 with the old mount is told to move it, under any name', async () => {
  for (const image of ['postgres:18', 'postgres', 'postgres:alpine', 'example/own:1'])
    assert.match(await plan(image, OFFICIAL_18, [`${DATA}/`]), /^db: PostgreSQL 18 .* Mount v0 at \S+ql instead\. .*$/);
  assert.match(await plan('postgres', OFFICIAL_18, [DATA, HOME]), /^db: .* Remove the mount of v0 there$/);
  assert.equal(await plan('postgres', OFFICIAL_17, [DATA]), '');
  assert.doesNotMatch(await plan('postgres', OFFICIAL_18, [DATA], { args: ['pg_dump'] }), /refuses/);
});

test('the working forms of PostgreSQL 18 get no warning, whether or not its image can be read', async () => {
  for (const config of [OFFICIAL_18, undefined]) {
    assert.equal(await plan('postgres:18', config, [HOME]), '');
    assert.equal(await plan('postgres:18', config, [`${HOME}/18/docker`]), '');
    assert.equal(await plan('postgres:18', config, [DATA], { env: [`PGDATA=${DATA}`] }), '');
    assert.equal(await plan('postgres:18', config, []), '');
  }
});

test('a namesake of the official image is judged by its own configuration, or not at all', async () => {
  for (const image of ['dhi.io/postgres:17', 'kartoza/postgis:17-3.5'])
    for (const config of [HARDENED_17, {}, undefined]) assert.equal(await plan(image, config, [HOME]), '', image);
  assert.match(
    await plan('dhi.io/postgres:17', HARDENED_17, [DATA]),
    /^ANONYMOUS_DATA .* Mount v0 at \S+ql instead of \S+data$/,
  );
  assert.equal(await plan('dhi.io/postgres:17', HARDENED_17, [DATA], { args: ['-c', `data_directory=${DATA}`] }), '');
  assert.equal(await plan('dhi.io/postgres:18', undefined, [DATA]), '');
});

test('an official image that cannot be read gets a warning, but no advice to move a mount', async () => {
  for (const image of ['postgres:18', 'docker.io/library/postgres', 'postgres:alpine'])
    assert.match(await plan(image, undefined, [DATA]), /^db: from version 18 on, .* set PGDATA=\S+data$/);
  assert.match(await plan('postgres', undefined, [DATA, HOME]), /Keep only the mount that has the data$/);
  assert.match(await plan('postgres:17', undefined, [HOME]), /would lack it\. Mount a second named volume there\./);
  assert.match(await plan('postgres:17', OFFICIAL_17, [HOME]), /Mount v0 at \S+data instead of \S+ql,/);
});

test('under a floating tag, the images say whether the major version changes', async () => {
  const [old, next] = ['postgres:latest@sha256:a', 'postgres:latest@sha256:b'];
  const change = (config: object) =>
    risks(database(next, [DATA]), { before: database(old, [DATA]), images: { [old]: OFFICIAL_17, [next]: config } });
  assert.equal(await change(OFFICIAL_17), '');
  assert.match(
    await change(OFFICIAL_18),
    /^INCOMPATIBLE_DATA db: PostgreSQL 18 cannot read data that version 17 .* mounted at \S+ql: .*$/,
  );
});

test('a tag that counts the versions of another product names no major version', async () => {
  const appwrite = (tag: string) => database(`appwrite/postgres:${tag}`, [DATA]);
  assert.equal(await risks(appwrite('1.0.0'), { before: appwrite('0.1.0') }), '');
});
