import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { isAssetJob } from './asset-jobs.js';

const mount = (target: string, read_only = false) => ({ type: 'volume' as const, source: 'files', target, read_only });
const DATABASE_URL = ['DATABASE_URL=postgres://db/shop'];
const shell = (line: string): string[] => ['sh', '-c', line];

function judge(job: ContainerSpecInput, webMounts = [mount('/app/public')], name = 'shop_job'): boolean {
  const container_spec = { mounts: [mount('/out')], ...job };
  const spec = makeServiceSpec({ name, mode: { replicated_job: {} }, task_template: { container_spec } });
  const web = makeServiceSpec({ name: 'shop_web', task_template: { container_spec: { mounts: webMounts } } });
  return isAssetJob([spec, web], spec);
}

test('a job that only copies files is an asset job, even with the settings of its app', () => {
  for (const args of [
    ['cp', '-r', '/app/public/.', '/out'],
    shell('rm -rf /out/* && /usr/bin/rsync -a dist/ /out/'),
    ['python', 'manage.py', 'collectstatic', '--noinput'],
    ['bundle', 'exec', 'rails', 'assets:precompile'],
  ])
    assert.ok(judge({ args, env: DATABASE_URL }, [mount('/srv/files')]), args.join(' '));
});

test('an unknown program is one if nothing leads it to a database, and its files are only served', () => {
  assert.ok(judge({}));
  assert.ok(judge({ args: ['./publish.sh'], env: ['CDN=https://cdn.example.com'] }, [mount('/srv/files', true)]));
  assert.ok(!judge({ args: ['./init.sh'] }, [mount('/app/instance')]), 'SQLite');
});

test('a migration is none, whatever it mounts', () => {
  for (const job of [
    { args: shell('python manage.py migrate && python manage.py collectstatic'), env: DATABASE_URL },
    { args: ['rails', 'db:prepare', 'assets:precompile'] },
    { args: shell('cp -r public/. /out; ./release.sh'), env: ['PGHOST=10.0.0.5'] },
    { args: shell('echo $(./release.sh)'), env: DATABASE_URL },
    { args: ['alembic', 'upgrade', 'head'] },
    { env: ['STORE=mysql://shop@10.0.0.5/shop'] },
    { env: ['STORE=${stored:STORE}'] },
    { secrets: [{ secret_name: 'settings' }] },
  ])
    assert.ok(!judge(job), JSON.stringify(job));
  assert.ok(!judge({}, undefined, 'shop_migrate'));
});

test('a job that writes to a store, or to nothing that others mount, is none', () => {
  const args = ['cp', 'seed.db', '/out'];
  assert.ok(!judge({ args }, [mount('/data')]));
  assert.ok(!judge({ args }, []));
  assert.ok(!judge({ args, mounts: [mount('/out', true)] }));
});
