// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

const METRICS = '127.0.0.1:9323';

test('metrics: Prometheus can read them, and they have the names of Docker Swarm', async (t) => {
  const engines = { h2: { 'metrics-addr': METRICS, experimental: true } };
  const lab = await Lab.up({ name: `metrics-${process.pid}`, hosts: 2, owned: true, engines });
  t.after(() => lab.down());
  await lab.startSwarmd('h1', ['--metrics', METRICS]);
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  await lab.swarm('h1', ['service', 'create', '--name', 'web', '--replicas', '2', 'busybox', 'sleep', '100000']);
  await lab.must('h2', ['docker', 'swarm', 'init', '--advertise-addr', lab.address('h2')]);

  const [ours, docker] = await Promise.all([seriesOf(lab, 'h1'), seriesOf(lab, 'h2')]);
  assert.ok(docker.length > 20);
  assert.deepEqual(
    docker.filter((series) => !ours.includes(series)),
    [],
  );

  const config = {
    scrape_configs: [{ job_name: 'swarm', scrape_interval: '1s', static_configs: [{ targets: [METRICS] }] }],
  };
  await lab.must('h1', ['tee', '/run/lab/prometheus.yml'], { input: JSON.stringify(config) }); // JSON is YAML
  const flags = ['--config.file=/run/lab/prometheus.yml', '--storage.tsdb.path=/var/lib/prometheus-of-the-lab'];
  await lab.startProgram('h1', 'prometheus', ['prometheus', ...flags, '--web.listen-address=127.0.0.1:9090']);
  const query = 'query=swarm_service_tasks_running{service="web"}';
  await until('Prometheus knows that both tasks run', async () => {
    const ask = ['curl', '--silent', '--get', '--data-urlencode', query, 'http://127.0.0.1:9090/api/v1/query'];
    const { code, stdout } = await lab.exec('h1', ask);
    return code === 0 && stdout.includes(',"2"]');
  });
});

/** Returns names and labels, without the ids of the node and its swarm. */
async function seriesOf(lab: Lab, host: string): Promise<string[]> {
  const text = await lab.fetch(host, `http://${METRICS}/metrics`);
  const series = text.split('\n').flatMap((line) => /^(swarm_(?:manager|node)_[^ ]+) /.exec(line)?.[1] ?? []);
  return series.map((each) => each.replace(/_id="[^"]+"/g, '_id=""'));
}
