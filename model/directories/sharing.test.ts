import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeServiceSpec } from '../../proto/objects.js';
import { MULTI_WRITER_LABEL, STACK_LABEL } from '../labels.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { toWorkload, findMountOverlaps } from './sharing.js';

const DATA = '/var/lib/postgresql/data';

interface Side extends Omit<ContainerSpecInput, 'mounts'> {
  /** "SOURCE:TARGET[:ro]", or a whole mount. */
  mounts?: (string | MountInput)[];
  stack?: string;
  spec?: ServiceSpecInput;
}

function describe(name: string, { mounts = [`db:${DATA}`], stack = 'shop', spec, ...container }: Side) {
  const parsed = mounts.map((mount): MountInput => {
    if (typeof mount !== 'string') return mount;
    const [source = '', target = '', option] = mount.split(':');
    return { type: source.startsWith('/') ? 'bind' : 'volume', source, target, read_only: option === 'ro' };
  });
  const made = makeServiceSpec({
    ...spec,
    name: `${stack}_${name}`,
    labels: { [STACK_LABEL]: stack, ...spec?.labels },
    task_template: { container_spec: { image: 'postgres:15', ...container, mounts: parsed } },
  });
  return toWorkload(buildFirstSlotTask(made), { spec: made });
}

const node = makeNode({
  host_paths: [
    { path: '/srv/link', real_path: '/srv/db' },
    { path: '/srv/app.conf', content: 'file' },
  ],
  description: {
    write_records: [
      { service: 'shop_a', volume: 'found', path: '/', target: '/pg', in_use: true, database: 'PostgreSQL' },
      { service: 'shop_db', volume: 'served', path: '/', target: DATA, in_use: true, database: 'PostgreSQL' },
    ],
  },
});

/** The verdict must not depend on which of the two comes first. */
function check(expected: string, cases: Record<string, [Side, Side]>): void {
  for (const [title, [a, b]] of Object.entries(cases)) {
    const [one, other] = [describe('a', a), describe('b', b)];
    for (const overlaps of [findMountOverlaps(one, other, node), findMountOverlaps(other, one, node)])
      assert.equal(overlaps[0]?.verdict ?? 'apart', expected, title);
  }
}

const at = (source: string, target = DATA): Side => ({ mounts: [`${source}:${target}`] });
const withOptions = (source: string, options: Record<string, string>): Side => ({
  mounts: [{ type: 'volume', source, target: DATA, volume_options: { driver_config: { name: 'local', options } } }],
});
const influx = (command: string): Side => ({
  image: 'influxdb:3',
  args: command.split(' '),
  ...at('db', '/var/lib/influxdb3'),
});
const app = (more: Side = {}): Side => ({ image: 'example/app:1', ...at('files', '/data'), ...more });

test('directories: two database servers on the same files conflict, however they are written', () => {
  const nfs = { type: 'nfs', o: 'addr=10.0.0.9,rw', device: ':/export/db' };
  const mssql = { image: 'mcr.microsoft.com/mssql/server:2022', ...at('db', '/var/opt/mssql') };
  const repmgr = { image: 'bitnami/postgresql-repmgr:17', ...at('db', '/bitnami/postgresql') };
  check('server', {
    'another tag and registry': [{}, { image: 'registry.example.com:5000/library/postgres:16@sha256:00' }],
    'a derived image': [{}, { image: 'postgis/postgis:15-3.4' }],
    flags: [{}, { args: ['-c', 'max_connections=200'] }],
    'a script': [{}, { image: 'own', args: ['sh', '-c', 'chown -R 999 /x && exec gosu postgres postgres -c a=b'] }],
    'an entrypoint': [{}, { command: ['docker-entrypoint.sh'], args: ['postgres'] }],
    'SQL Server': [mssql, mssql],
    'InfluxDB 3': [influx('influxdb3 serve --node-id=a'), influx('serve --node-id a --data-dir /var/lib/influxdb3')],
    repmgr: [repmgr, repmgr],
    'Bitnami, as the engine reports it': [
      { image: 'bitnami/postgresql', ...at('db', '/bitnami/postgresql') },
      {
        image: 'bitnami/postgresql',
        ...at('db', '/bitnami/postgresql'),
        args: ['entrypoint.sh', 'run.sh'].map((name) => `/opt/bitnami/scripts/postgresql/${name}`),
      },
    ],
    Redis: [
      { image: 'redis', ...at('r', '/data') },
      { image: 'valkey/valkey', ...at('r', '/data') },
    ],
    'a nested path': [at('/srv/db', '/var/lib/postgresql'), at('/srv/db/data/')],
    'a symbolic link': [at('/srv/db'), at('/srv/link')],
    'a bound volume through a link': [
      at('/srv/db'),
      withOptions('x', { type: 'none', o: 'bind', device: '/srv/link' }),
    ],
    'a checkout in /tmp': [at('/tmp/shop/db'), at('/tmp/shop/db')],
    "the volume's own folder": [{}, at('/var/lib/docker/volumes/db/_data')],
    'a bound volume': [at('/srv/db'), withOptions('x', { type: 'none', o: 'bind', device: '/srv/db' })],
    'one export': [withOptions('shop_db', nfs), withOptions('staging_db', nfs)],
    PGDATA: [
      { ...at('db', '/x'), env: ['PGDATA=/x/pg'] },
      { ...at('db', '/y'), args: ['postgres', '-D', '/y/pg'] },
    ],
    replicas: [{ spec: { mode: { replicated: { replicas: 3 } } } }, {}],
    MariaDB: [
      { image: 'mysql:8', ...at('db', '/var/lib/mysql') },
      { image: 'mariadb', ...at('db', '/var/lib/mysql') },
    ],
  });
});

test('directories: legitimate sharing needs no key', () => {
  check('shared', {
    'web and worker': [app({ args: ['web'] }), app({ args: ['worker'] })],
    'a cluster of InfluxDB': [influx('serve --node-id a --cluster-id c'), influx('serve --node-id b --cluster-id c')],
    'a client of InfluxDB': [influx('influxdb3 create token'), influx('influxdb3 query')],
    'a backup sidecar': [{}, { image: 'restic/restic', args: ['backup', DATA] }],
    'read-only': [{}, { mounts: [`db:${DATA}:ro`] }],
    'a job': [{}, { spec: { mode: { replicated_job: {} } } }],
    'x-shared': [app(), app({ spec: { volumes: [{ source: 'files', shared_by_tasks: true }] } })],
    'two folders of code': [app({ dir: '/a' }), app({ dir: '/b' })],
    'an archive below the home': [
      { mounts: [`a:${DATA}`, 'wal:/var/lib/postgresql/archive'] },
      { mounts: [`b:${DATA}`, 'wal:/var/lib/postgresql/archive'] },
    ],
    'the home, without the data': [
      { mounts: [`a:${DATA}`, 'home:/var/lib/postgresql'] },
      { mounts: [`b:${DATA}`, 'home:/var/lib/postgresql'] },
    ],
    'the label': [{}, { spec: { labels: { [MULTI_WRITER_LABEL]: `/other, ${DATA}/` } } }],
    'dumps of two databases': [{ mounts: [`a:${DATA}`, 'dumps:/dumps'] }, { mounts: [`b:${DATA}`, 'dumps:/dumps'] }],
    'two folders of one volume': [{ env: [`PGDATA=${DATA}/a`] }, { env: [`PGDATA=${DATA}/b`] }],
  });
  const subpath = (subpath: string): Side => ({
    mounts: [{ type: 'volume', source: 'db', target: DATA, volume_options: { subpath } }],
  });
  check('apart', {
    'similar names': [at('/srv/db'), at('/srv/db2')],
    subpaths: [subpath('a'), subpath('b')],
    'a socket': [app(at('/var/run/docker.sock', '/data')), app(at('/var/run/docker.sock', '/data'))],
  });
});

test('directories: a copy of an unknown program is a guess, and anything less is in doubt', () => {
  const staging = (more: Side): Side => app({ stack: 'staging', env: ['DOMAIN=staging'], ...more });
  const built = (name: string): Side => app({ image: `swarm.internal/shop/${name}:0123456789ab` });
  check('copy', {
    renamed: [app(), app({ image: 'example/app:2' })],
    'renamed and built': [built('git'), built('gitea')],
    'another stack': [app(), staging({})],
    "another image at a database's path": [{}, { image: 'example/db' }],
    'variables of a database': [app({ env: ['MONGO_INITDB_DATABASE=a'] }), app({ env: ['MONGO_INITDB_DATABASE=a'] })],
    'a data folder': [app(at('/srv/data', '/data')), staging(at('/srv/data', '/data'))],
    'another target': [app(at('/srv/data', '/data')), staging(at('/srv/data', '/var/lib/app'))],
    'private uploads': [
      app({ mounts: ['/srv/data:/var/lib/app', 'a:/var/lib/app/uploads'] }),
      staging({ mounts: ['/srv/data:/var/lib/app', 'b:/var/lib/app/uploads'] }),
    ],
  });
  const media = (own: string): Side => ({ mounts: ['/srv/media:/data', `${own}:/config`] });
  check('unknown', {
    "a script in the server's image": [{}, { command: ['/scripts/backup-entrypoint.sh'] }],
    "a shell in the server's image": [{}, { args: ['bash'] }],
    Sentinel: [
      { image: 'redis', ...at('r', '/data') },
      { image: 'redis', args: ['redis-server', '--sentinel'], ...at('r', '/data') },
    ],
    'two workers with uploads': [app(at('files', '/uploads')), app(at('files', '/uploads'))],
    certificates: [app(at('certs', '/etc/letsencrypt')), staging(at('certs', '/etc/letsencrypt'))],
    replicas: [app(), app({ spec: { mode: { replicated: { replicas: 2 } } } })],
    "a client from the server's image": [{}, { args: ['sh', '-c', 'while :; do pg_dump -U postgres; done'] }],
    pages: [app(at('/srv/html', '/usr/share/html')), staging(at('/srv/html', '/usr/share/html'))],
    'a single file': [app(at('/srv/app.conf', '/config')), staging(at('/srv/app.conf', '/config'))],
    'media below /var/lib': [app(at('media', '/data')), staging(at('media', '/var/lib/app/media'))],
    'shared media and private uploads': [
      app({ mounts: ['media:/var/lib/app/media', 'a:/var/lib/app/uploads'] }),
      staging({ mounts: ['media:/var/lib/app/media', 'b:/var/lib/app/uploads'] }),
    ],
    'state of its own': [app(media('a')), staging(media('b'))],
  });
});

test("directories: a database's files make a server of any image, but not of a sidecar", () => {
  const own = (more: Side = {}): Side => ({ image: 'acme/database', ...at('found', '/pg'), ...more });
  const twice = (side: Side): [Side, Side] => [side, side];
  check('server', {
    'other settings': [own({ env: ['POSTGRES_HOST=a'] }), own({ env: ['POSTGRES_HOST=b'], args: ['-c', 'fsync=on'] })],
    'x-shared': twice(own({ spec: { volumes: [{ source: 'found', shared_by_tasks: true }] } })),
    'another target': [own(), own({ ...at('found', '/x'), env: ['PGDATA=/x/pg'] })],
    'a start script': twice(own({ command: ['/start.sh'] })),
    'a built image': [own({ image: 'swarm.internal/shop/db:1' }), own({ image: 'swarm.internal/staging/db:2' })],
    'its command, as the engine reports it': [
      own(at('new')),
      own({ ...at('new'), args: ['docker-entrypoint.sh', 'postgres'] }),
    ],
    'beside a third service': twice(own(at('served'))),
    'another target, beside a third service': [own(at('served')), own({ ...at('served', '/x'), env: ['PGDATA=/x'] })],
  });
  check('shared', {
    'another command': [own(), own({ args: ['backup'] })],
    'another image': [own(), own({ image: 'restic/restic' })],
    'two folders': [own({ env: ['PGDATA=/pg/a'] }), own({ env: ['PGDATA=/pg/b'] })],
    'data elsewhere': twice(own({ env: ['PGDATA=/data'] })),
  });
  check('unknown', {
    'two backups at their own path': twice(own(at('served', '/backup'))),
    'an app with a server in its image': [app(), app({ args: ['redis-server'] })],
  });
  check('copy', { 'two sidecars with a command': twice(own({ ...at('served'), args: ['sleep', '1000'] })) });
});
