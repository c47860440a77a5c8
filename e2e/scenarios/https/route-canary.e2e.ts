// Tier: rest
/** What the proxies count, and what follows from it: the share and the abort of canaries, alerts, metrics, history. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { hear } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { describe, type Summary } from '../../load/report.js';
import { startAlertmanager } from '../../receivers/alertmanager.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { HTTP } from '../probe.js';

const SITE = 'shop.example.com';
const HOSTS = ['h1', 'h2'];
const FIGURES = /canaries answered worse than the stable tasks: \d+ of \d+ requests failed, against 0 of \d+/;

const shop = (environment: object, promote: string) => ({
  services: {
    web: {
      image: 'probe',
      environment,
      healthcheck: { test: `wget -q -O /dev/null http://127.0.0.1:${HTTP}/health`, interval: '1s', timeout: '2m' },
      deploy: {
        replicas: 2,
        update_config: { failure_action: 'rollback', monitor: '1s' },
        'x-route': { host: SITE, port: HTTP, tls: 'none' },
        'x-canary': { tasks: 1, traffic: '10%', promote },
      },
    },
  },
});

test('route-canary: canaries get their share, and are judged by their answers, which are measured', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  const [chapter, write] = [chapters(t), folder(t)];
  const daemons = HOSTS.map((host) => lab.startSwarmd(host, ['--metrics', '0.0.0.0:9323']));
  await Promise.all([loadImage(lab, proxy), loadProbeImage(lab), ...daemons]);
  await cluster.form(2, 1);

  const deploy = (environment: object, promote: string) =>
    cluster.trySwarm('stack', 'deploy', '-c', write('shop.yml', JSON.stringify(shop(environment, promote))), 'shop');
  const visit = (host: string, more: { rate: number; count?: number }, path = '/') =>
    Load.start(lab, 'h2', { ...PATIENT, ...more, site: SITE, url: `http://${cluster.address(host)}${path}` });
  const versionAt = async (host: string): Promise<string> => {
    const curl = ['curl', '-fs', '-H', `Host: ${SITE}`, `http://${cluster.address(host)}/?status=200`];
    return /"version":"(\w+)"/.exec((await lab.exec('h2', curl)).stdout)?.[1] ?? '';
  };
  const served = async (version: string): Promise<void> => {
    for (const host of HOSTS) await until(`${host} serves ${version}`, async () => (await versionAt(host)) === version);
  };
  /** Runs `during` with ten requests a second, half of them at each node. */
  async function visited(during: () => Promise<void>, path?: string): Promise<Summary[]> {
    const loads = await Promise.all(HOSTS.map((host) => visit(host, { rate: 5 }, path)));
    await during();
    return Promise.all(loads.map((load) => load.stop()));
  }
  const metric = async (name: string, canary: boolean): Promise<number> => {
    const series = `swarm_service_${name}{service="shop_web",stack="shop",canary="${canary}"} `;
    const lines = (await lab.fetch('h1', 'http://127.0.0.1:9323/metrics')).split('\n');
    return Number(lines.find((line) => line.startsWith(series))?.slice(series.length));
  };
  /** A proxy may miss an answer that ends while its counters are read and cleared. */
  const counted = async (name: string, count: number): Promise<void> => {
    const hasAll = async (): Promise<boolean> => {
      const value = await metric(name, true);
      hear(() => `${name} is ${value}`);
      return value >= 0.9 * count;
    };
    await until(`the leader has counted ${count}`, hasAll, { everyMs: 1_000 });
    assert.ok((await metric(name, true)) <= count);
  };

  await chapter('one canary beside two tasks gets a tenth of the requests at each node', async () => {
    const first = await deploy({ VERSION: 'v1' }, 'manual');
    assert.equal(first.code, 0, first.stderr);
    await served('v1');
    const second = await deploy({ VERSION: 'v2', DELAY_MS: '300' }, 'manual');
    assert.equal(second.code, 3, second.stderr);
    await served('v2');
    let answered = HOSTS.length;
    for (const host of HOSTS) {
      const summary = await (await visit(host, { rate: 100, count: 500 })).done();
      const { v2 = 0 } = summary.versions;
      assert.ok(summary.failed === 0 && Math.abs(v2 - 50) <= 2, `${v2} by the canary: ${describe(summary)}`);
      answered += v2;
    }
    await counted('requests_total', answered);
    assert.ok((await metric('request_latency_seconds', true)) >= 0.29);
  });

  await chapter('a canary that answers 500 but passes its health check is aborted by itself', async () => {
    const stable = (): string[] =>
      cluster
        .running('shop_web')
        .flatMap(({ id, canary }) => (canary ? [] : [id]))
        .sort();
    const [before, errorsBefore] = [stable(), await metric('request_errors_total', false)];
    const summaries = await visited(async () => {
      const { code, stderr } = await deploy({ VERSION: 'v3', STATUS: '500' }, '5m');
      assert.equal(code, 1, stderr);
      assert.match(stderr, FIGURES);
      await cluster.until('the canary is gone', () => cluster.running('shop_web').length === 2);
    });
    const failed = summaries.reduce((sum, summary) => sum + summary.failed, 0);
    t.diagnostic(`${failed} requests failed in ${summaries[0]?.seconds} seconds`);
    assert.deepEqual(stable(), before);
    assert.match(await cluster.swarm('service', 'ps', '--no-trunc', 'shop_web'), FIGURES);
    assert.match(await cluster.swarm('timeline', '--details', 'shop_web'), FIGURES);
    assert.match((await cluster.trySwarm('status')).stdout, FIGURES);
    await counted('request_errors_total', failed);
    assert.equal(await metric('request_errors_total', false), errorsBefore);
  });

  await chapter('a good canary is promoted after its time, and no request fails', async () => {
    const summaries = await visited(async () => {
      const { code, stderr } = await deploy({ VERSION: 'v4' }, '10s');
      assert.equal(code, 0, stderr);
    });
    for (const summary of summaries) assert.equal(summary.failed, 0, describe(summary));
  });

  await chapter('errors raise an alert', async () => {
    const receiver = await startAlertmanager(lab, 'h1');
    await cluster.swarm('update', '--alert-delay', '1s');
    await cluster.swarm('alert', 'add', ...receiver.args);
    const isTold = async (): Promise<boolean> =>
      (await receiver.messages()).some(({ text }) => /requests to shop_web fail: .* from 500 to 599/.test(text));
    await visited(() => until('the alert arrives', isTold, { everyMs: 1_000 }), '/?status=502');
    assert.match((await cluster.trySwarm('status')).stdout, /requests to shop_web fail/);
  });

  await chapter('the history has the requests, the errors and the latency', async () => {
    const stats = (...flags: string[]) => cluster.swarm('stats', '--since', '1h', ...flags, 'shop_web');
    const hasAll = async (): Promise<boolean> => {
      const lines = (JSON.parse(await stats('--format', 'json')) as GetUsageResponse).series[0]?.lines ?? [];
      return ['requests', 'errors', 'latency'].every((name) =>
        lines.some((one) => one.measure === name && one.mean > 0),
      );
    };
    await until('their minutes are stored', hasAll, { everyMs: 2_000 });
    assert.match(await stats(), /^Requests: mean [^]*^Errors [^]*^Time to answer: /m);
  });
});
