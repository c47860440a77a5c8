// Tier: rest
/** The guide's recipe for a floating address, with Debian's keepalived. The fourth host is the visitor. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { unpacked } from '../../images/debian.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { libraryFolders } from '../../images/programs.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { asSoonAs, until } from '../../lab/run.js';
import { writeOn } from '../../receivers/receiver.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';

const NODES = ['h1', 'h2', 'h3'];
const VISITOR = 'h4';
const SERVER = 'mkdir /www && echo hello >/www/index.html && exec httpd -f -p 8080 -h /www';

test('keepalived: a floating address follows the proxies that work', async (t) => {
  const [proxy, root] = await Promise.all([available(t, haproxyImage()), unpacked(['keepalived'])]);
  if (!proxy) return;
  const cluster = await Cluster.up(t, 4, 3, 3);
  const { lab } = cluster;
  await loadImage(lab, proxy, NODES);
  const flags = ['--mode', 'global', '--route', 'wiki.lan:8080,tls=none', '--no-resolve-image'];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags, LOCAL_IMAGE, 'sh', '-c', SERVER);

  const config = printedIn('https.md', '### A floating IP', 'text');
  const floating = must(/([\d.]+)\/32/.exec(config)?.[1], 'the address of the recipe');
  for (const host of NODES) {
    const program = ['env', `LD_LIBRARY_PATH=${libraryFolders(root).join(':')}`, join(root, 'usr/sbin/keepalived')];
    const file = await writeOn(lab, host, 'keepalived.conf', config);
    await lab.startProgram(host, 'keepalived', [
      ...program,
      '--dont-fork',
      '--log-console',
      '--vrrp',
      '--use-file',
      file,
    ]);
  }
  await lab.must(VISITOR, ['ip', 'route', 'add', floating, 'dev', 'eth0']);
  /** Waits until the site answers at the address, and one of these hosts has it. Returns that host. */
  const holderAmong = async (hosts: readonly string[]): Promise<string> => {
    let holders: string[] = [];
    await asSoonAs(`the site answers at ${floating}, on one of ${hosts.join(', ')}`, async () => {
      const shown = await Promise.all(hosts.map((host) => lab.must(host, ['ip', 'address', 'show', 'to', floating])));
      holders = hosts.filter((_, at) => shown[at] !== '');
      const curl = ['curl', '--silent', '--max-time', '1', '--header', 'Host: wiki.lan', `http://${floating}/`];
      return holders.length === 1 && (await lab.exec(VISITOR, curl)).stdout === 'hello\n';
    });
    return must(holders[0], 'a holder');
  };
  const chapter = chapters(t);

  await chapter('it leaves a node whose proxy has stopped, and no node takes it for its own', async () => {
    const first = await holderAmong(NODES);
    await cluster.swarm('node', 'update', '--label-add', 'swarm-ts.proxy=false', first);
    await holderAmong(NODES.filter((host) => host !== first));
    await cluster.swarm('node', 'update', '--label-rm', 'swarm-ts.proxy', first);
    for (const host of NODES) assert.equal(cluster.node(host).status.addr, lab.address(host));
  });

  await chapter('it leaves a host that loses its power, whose alert names its record', async () => {
    const holder = await holderAmong(NODES);
    const others = NODES.filter((host) => host !== holder);
    await lab.powerOff(holder);
    const since = performance.now();
    const next = await holderAmong(others);
    t.diagnostic(`the site answers again after ${Math.round(performance.now() - since)} ms`);
    const advice = `If DNS has the record A ${lab.address(holder)} for wiki.lan, remove it`;
    await until('the status names the record', async () =>
      (await lab.exec(next, ['swarm', 'status'])).stdout.includes(advice),
    );
  });
});
