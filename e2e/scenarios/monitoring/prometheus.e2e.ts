// Tier: rest
/** The files in docs/prometheus, with a real Prometheus that scrapes three managers and a worker. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { DASHBOARD } from '../../../scripts/docs/dashboard.js';
import { ROOT } from '../../../scripts/tidy/project.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { BACKUP_PASSWORD } from '../../backups/store.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { hear } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { read, serve, writeOn } from '../../receivers/receiver.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const FILES = join(ROOT, 'docs/prometheus');
const MANAGERS = ['h1', 'h2', 'h3'];
const WORKER = 'h4';
const METRICS = ['--metrics', '0.0.0.0:9323'];
/** Docker Swarm's names, which promtool takes for those of counters. */
const INHERITED = /^swarm_manager_(configs|networks|secrets|services|tasks)_total non-counter metrics/;
const VARIABLES = { job: 'swarm', stack: 'shop', service: '.*', node: '.*', __range: '1h', __rate_interval: '1h' };

const shop = (version: string) => ({
  services: {
    web: {
      image: 'busybox',
      init: true,
      command: ['sleep', '100000'],
      environment: { VERSION: version },
      deploy: {
        replicas: 2,
        placement: { constraints: [`node.hostname == ${WORKER}`] },
        update_config: { monitor: '1s' },
      },
    },
    migrate: { image: 'busybox', command: ['echo', version], deploy: { mode: 'replicated-job' } },
  },
});

/** Those of panels, marks and variables. */
const QUERIES = [
  ...DASHBOARD.panels.flatMap((panel) => ('targets' in panel ? panel.targets : [])).map(({ expr }) => expr),
  // They look back for only two minutes.
  ...DASHBOARD.annotations.list.map(({ expr }) => `max_over_time((${expr})[1h:10s])`),
  ...DASHBOARD.templating.list.flatMap(({ query }) => /^label_values\((.*), \w+\)$/.exec(query)?.[1] ?? []),
].map((expr) => Object.entries(VARIABLES).reduce((text, [name, value]) => text.replaceAll(`$${name}`, value), expr));

test('prometheus: the rules pass promtool, and each query of the dashboard returns data', async (t) => {
  const restic = await available(t, resticImage());
  const proxy = restic && (await available(t, haproxyImage()));
  if (!restic || !proxy) return;
  const cluster = await Cluster.up(t, 4, 0);
  const { lab } = cluster;
  const s3 = await available(t, S3Store.start(lab, 'h1'));
  if (!s3) return;
  const [chapter, write] = [chapters(t), folder(t)];
  const hosts = [...MANAGERS, WORKER];
  await Promise.all([
    loadImage(lab, restic),
    loadImage(lab, proxy),
    ...hosts.map((host) => lab.startSwarmd(host, METRICS)),
  ]);
  await cluster.form(4, 3);
  await cluster.swarm('update', '--alert-delay', '2s');
  await cluster.agreed(MANAGERS);

  const ask = async (query: string): Promise<number[]> => {
    const answer = await read(lab, 'h1', 9090, `/api/v1/query?query=${encodeURIComponent(query)}`);
    const { data } = JSON.parse(answer) as { data: { result: { value: [number, string] }[] } };
    return data.result.map(({ value }) => Number(value[1])).filter(Number.isFinite);
  };
  const becomes = (query: string, wanted: number): Promise<void> =>
    until(`${query} is ${wanted}`, async () => (await ask(query)).join() === String(wanted), { everyMs: 500 });
  const deploy = (version: string) =>
    cluster.swarm('stack', 'deploy', '-c', write('shop.yml', JSON.stringify(shop(version))), 'shop');

  await chapter('the example and the rules pass promtool, and Prometheus starts with them', async () => {
    await lab.must('h1', ['promtool', 'check', 'rules', '--lint-fatal', join(FILES, 'alerts.yml')]);
    await lab.must('h1', ['promtool', 'test', 'rules', join(FILES, 'alerts.test.yml')]);
    const example = readFileSync(join(FILES, 'prometheus.yml'), 'utf8')
      .replace(/targets: .*/, `targets: ${JSON.stringify(hosts.map((host) => `${lab.address(host)}:9323`))}`)
      .replace('alerts.yml', join(FILES, 'alerts.yml'))
      .replaceAll('15s', '3s');
    const config = `--config.file=${await writeOn(lab, 'h1', 'prometheus.yml', example)}`;
    const flags = [config, '--storage.tsdb.path=/var/lib/prometheus-of-the-lab', '--web.listen-address=127.0.0.1:9090'];
    await serve(lab, 'h1', 9090, ['prometheus', ...flags]);
    await until(
      'it is ready',
      async () => (await lab.exec('h1', ['curl', '-fs', '127.0.0.1:9090/-/ready'])).code === 0,
    );
    await becomes('sum(up)', 4);
  });

  await chapter('sums over the managers count each event once, also after the leader has restarted', async () => {
    await deploy('1');
    await becomes('count(swarm_tasks_started_total{service="shop_web"})', 3);
    await deploy('2');
    await becomes('sum(swarm_tasks_started_total{service="shop_web"})', 4);
    await becomes('sum(swarm_job_runs_total{outcome="succeeded"})', 2);
    await becomes('sum(swarm_stack_deploys_total{outcome="succeeded"})', 2);

    const leader = await cluster.leader('h1');
    await lab.kill(leader, 'swarmd', 'SIGTERM');
    await lab.startSwarmd(leader, METRICS);
    await cluster.agreed(MANAGERS);
    const replayed = await lab.fetch(leader, 'http://127.0.0.1:9323/metrics');
    assert.match(replayed, /^swarm_tasks_started_total{service="shop_web",stack="shop"} 0$/m);
    await becomes('count(swarm_job_last_success_timestamp_seconds > 0)', 1);
    await becomes('sum(swarm_sessions)', 4);
  });

  await chapter('each query of the dashboard returns data', async () => {
    const crashing = ['--label', 'com.docker.stack.namespace=shop', '--name', 'shop_bad', 'busybox', 'false'];
    await cluster.swarm('service', 'create', '--detach', ...crashing);
    const site = ['--label', 'com.docker.stack.namespace=shop', '--name', 'shop_site', '--init'];
    const route = ['--route', 'shop.example.com:80,tls=none'];
    await cluster.swarm('service', 'create', ...site, ...route, 'busybox', 'httpd', '-f');
    const visits = { ...PATIENT, rate: 2, site: 'shop.example.com', url: `http://${lab.address(WORKER)}/` };
    const load = await Load.start(lab, WORKER, visits);
    const keys = ['--access-key-id-file', write('id', ACCESS_KEY_ID)];
    keys.push('--secret-access-key-file', write('key', SECRET_ACCESS_KEY));
    const target = ['--password-file', write('password', BACKUP_PASSWORD), '--managers-schedule', '@daily'];
    await cluster.swarm('backup-target', 'create', ...keys, ...target, 'vault', s3.address);

    let empty = QUERIES;
    const allAnswer = async (): Promise<boolean> => {
      const left: string[] = [];
      for (const query of empty) if ((await ask(query)).length === 0) left.push(query);
      empty = left;
      hear(() => left);
      return left.length === 0;
    };
    await until('all queries return data', allAnswer, { everyMs: 3_000 }).catch((cause: unknown) => {
      throw new Error(`these queries return no data:\n${empty.join('\n')}`, { cause });
    });
    await load.stop();
    t.diagnostic(`${QUERIES.length} queries`);
    await becomes('count(ALERTS{alertname="SwarmServiceDown", service="shop_bad"})', 1);
    assert.doesNotMatch(await read(lab, 'h1', 9090, '/api/v1/rules'), /"health":"err"/);
  });

  await chapter('promtool accepts what managers and workers serve', async () => {
    await becomes('count(swarm_task_cpu_seconds_total{service="shop_web"})', 2);
    for (const host of hosts) {
      const input = await lab.fetch(host, 'http://127.0.0.1:9323/metrics');
      const { stderr } = await lab.exec(host, ['promtool', 'check', 'metrics'], { input });
      assert.deepEqual(
        stderr.split('\n').filter((line) => line !== '' && !INHERITED.test(line)),
        [],
      );
    }
  });

  await chapter('the series of a removed stack and of a removed node go away', async () => {
    const { id } = cluster.node(WORKER);
    await cluster.swarm('stack', 'rm', 'shop');
    await becomes('absent({__name__=~"swarm_.*", stack="shop"})', 1);
    await cluster.on(WORKER, 'leave');
    await cluster.swarm('node', 'rm', '--force', id);
    await becomes(`absent({__name__=~"swarm_.*", node_id="${id}"})`, 1);
  });
});
