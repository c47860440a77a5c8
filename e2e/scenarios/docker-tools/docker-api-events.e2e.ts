// Tier: rest
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { Endpoint } from '../../docker-api/endpoint.js';
import { patiently } from '../../lab/patience.js';
import { Cluster } from '../cluster.js';

test("docker api: a follower reports the swarm's events, even while the leader changes", async (t) => {
  const hosts = ['h1', 'h2'];
  const cluster = await Cluster.up(t, 2, 2, 2);
  const leader = await cluster.agreed(hosts);
  const endpoint = new Endpoint(
    cluster.lab,
    must(
      hosts.find((host) => host !== leader),
      'the other manager',
    ),
  );
  const format = '{{.Type}} {{.Action}} {{.Actor.Attributes.name}}';
  const args = ['events', '--filter', 'type=secret', '--filter', 'type=config', '--format', format];
  const command = cluster.lab.start(endpoint.host, endpoint.command(args));
  t.after(() => command.kill('SIGKILL'));
  const lines = createInterface({ input: must(command.stdout, 'its output') })[Symbol.asyncIterator]();
  const create = (kind: string, name: string) =>
    endpoint.shell(`printf x | docker ${kind} create ${name} - >/dev/null`);

  // The command has subscribed once it prints the first event.
  let isHeard = false;
  const first = lines.next().then(() => (isHeard = true));
  for (let i = 0; !isHeard; i++) await create('secret', `first-${i}`);
  await first;

  await create('config', 'before');
  await cluster.on(endpoint.host, 'node', 'demote', leader);
  await create('config', 'after');
  await endpoint.docker('config', 'rm', 'before');
  const wanted = ['config create before', 'config create after', 'config remove before'];
  const told = (async () => {
    const seen: string[] = [];
    for await (const line of lines) if (!line.includes(' first-') && seen.push(line) === wanted.length) break;
    return seen;
  })();
  assert.deepEqual(await patiently('all is told', told), wanted);
});
