/** `npm run recording`: writes docs/recording.svg, a deploy and a power loss on three hosts of a lab, in real time. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { CHECKOUT } from '../lab/programs.js';
import { pause } from '../lab/run.js';
import { Cluster } from '../scenarios/cluster.js';
import { svgOf, type Line } from './svg.js';

const PROJECT = '/var/lib/shop';
const FILES = {
  Dockerfile: `FROM busybox
COPY index.html /www/
CMD ["httpd", "-f", "-h", "/www"]
`,
  'index.html': 'The shop is open.\n',
  'compose.yaml': `services:
  web:
    build: .
    ports: ['8080:80']
    healthcheck: { test: wget -qO- 127.0.0.1, interval: 2s }
    deploy: { replicas: 3 }
`,
};

void test('the recording of the README', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 3);
  const { lab } = cluster;
  await cluster.agreed(['h1', 'h2', 'h3']);
  const leader = await cluster.leader('h1');
  const here = leader === 'h2' ? 'h1' : 'h2';
  for (const [name, input] of Object.entries(FILES))
    await lab.must(here, ['sh', '-c', `mkdir -p ${PROJECT}; cat >${PROJECT}/${name}`], { input });

  const lines: Line[] = [];
  const start = performance.now();
  const show = (kind: Line['kind'], text: string): number => lines.push({ at: performance.now() - start, kind, text });
  const type = async (command: string): Promise<void> => {
    show('command', `$ ${command}`);
    const child = lab.start(here, ['sh', '-c', `cd ${PROJECT}; ${command} 2>&1`]);
    createInterface({ input: must(child.stdout, 'its output') }).on('line', (line) => show('output', line));
    await once(child, 'close');
    assert.equal(child.exitCode, 0, lines.at(-1)?.text);
    await pause(2_500); // for the reader
  };

  await type('cat compose.yaml');
  await type('swarm stack deploy --build shop');
  await lab.powerOff(leader);
  show('comment', `# The plug of ${leader}, the leader, is pulled.`);
  await pause(6_000);
  await type('swarm node ls --format "table {{.Hostname}}\\t{{.Status}}\\t{{.ManagerStatus}}"');
  await type('swarm stack ps shop -f desired-state=running --format "table {{.Name}}\\t{{.Node}}\\t{{.CurrentState}}"');
  await type('curl -fsS localhost:8080');
  writeFileSync(join(CHECKOUT, 'docs/recording.svg'), svgOf(lines));
});
