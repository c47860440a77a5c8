// Tier: rest
/** Runs stack files from the manual exactly as they are printed there. Each represents a kind of program. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { parse } from 'yaml';
import { must } from '../../../lib/assert.js';
import { SystemClock } from '../../../lib/clock.js';
import { SystemRandom } from '../../../lib/random.js';
import { createRoot, issueApiTlsCertificate } from '../../../manager/access/ca/issue.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import { loadImage } from '../../images/load.js';
import { caddyImage, pebbleImage, prometheusImage, traefikImage } from '../../images/servers.js';
import { CHECKOUT } from '../../lab/programs.js';
import { until } from '../../lab/run.js';
import { PROBE_IMAGE, loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { assertShownIn } from '../printed.js';
import { hostOf, inTask } from '../probe.js';

/** Returns the first stack file after a heading of a page. */
function printed(page: string, heading: string): string {
  const text = readFileSync(join(CHECKOUT, 'docs/guides', page), 'utf8').split(`${heading}\n`)[1] ?? '';
  return must(/^```yaml\n(.*?)^```$/ms.exec(text)?.[1], `a stack file below ${heading}`);
}

test('recipes: Caddy gets a certificate for a website, and forwards requests to its service', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const file = printed('own-proxy.md', '## Caddy');
  await loadImage(cluster.lab, await caddyImage('caddy:2'));
  const content = must(/ {4}content: \|\n((?: {6}.*\n)+)/.exec(file)?.[1], 'the sites').replaceAll(/^ {6}/gm, '');
  const global = `{\n  acme_ca ${AUTHORITY}\n  acme_ca_root ${ROOT}\n}\n`;
  const proxy = { services: { caddy: AT_THE_SITE }, configs: { sites: { content: `${global}${content}` } } };
  assertShownIn('own-proxy.md', '## Caddy', await deploy(t, cluster, [file, await localParts(t, cluster), proxy]));
  await isServed(cluster);
});

test('recipes: Traefik finds a website by its labels, gets a certificate, and forwards requests', async (t) => {
  const image = await available(t, traefikImage('traefik:v3'));
  if (!image) return;
  const cluster = await Cluster.up(t, 2);
  const file = printed('own-proxy.md', '## Traefik');
  await loadImage(cluster.lab, image);
  const { traefik } = (parse(file) as { services: { traefik: { command: string[] } } }).services;
  const command = [...traefik.command, `--certificatesresolvers.letsencrypt.acme.caserver=${AUTHORITY}`];
  const proxy = { services: { traefik: { ...AT_THE_SITE, command, environment: { LEGO_CA_CERTIFICATES: ROOT } } } };
  const files = [file, await localParts(t, cluster), proxy];

  // Traefik requests a certificate only once. So it finds the website after it and the authority can reach each other.
  await deploy(t, cluster, [...files, { services: { web: { deploy: { labels: { 'traefik.enable': 'false' } } } } }]);
  await reaches(cluster, 'shop_traefik', 'pebble', 14000);
  await reaches(cluster, 'shop_pebble', SITE, 443);
  await deploy(t, cluster, files, '--accept', 'omitted-file');
  await isServed(cluster);
});

test('recipes: Prometheus runs on a worker that may read, not as root, and finds the tasks of other nodes', async (t) => {
  const cluster = await Cluster.up(t, 2);
  await loadImage(cluster.lab, await prometheusImage('prom/prometheus'), ['h2']);
  const [, , group = ''] = (await cluster.lab.must('h2', ['getent', 'group', 'docker'])).split(':');
  const file = printed('../reference/monitoring.md', '### Let Prometheus find your tasks').replace('108', group);
  const web = {
    image: 'busybox',
    command: 'sleep 1000000',
    init: true,
    deploy: { placement: { constraints: ['node.role == manager'] } },
  };
  await cluster.swarm('node', 'update', '--label-add', 'swarm-ts.api=read', 'h2');
  await deploy(t, cluster, [file, { services: { web, prometheus: { depends_on: ['web'] } } }]); // it looks once a minute
  const prometheus = must(cluster.running('shop_prometheus')[0], 'its task');
  assert.equal(hostOf(cluster, prometheus), 'h2');
  await until('Prometheus has found the website', async () => {
    const { stdout } = await inTask(cluster, prometheus, ['wget', '-qO-', 'http://127.0.0.1:9090/api/v1/targets']);
    return stdout.includes('"__meta_dockerswarm_service_name":"shop_web"');
  });
});

const SITE = 'shop.example.com';
const AUTHORITY = 'https://pebble:14000/dir';
const ROOT = '/root.pem';
/** Settings of the proxy. The certificate authority reaches the website in the stack's network. */
const AT_THE_SITE = {
  configs: [{ source: 'root', target: ROOT }],
  networks: { default: { aliases: [SITE] } },
};

/** Merges stack files, given as text or as objects, and deploys them. Returns the output. */
async function deploy(
  t: TestContext,
  cluster: Cluster,
  files: readonly (string | object)[],
  ...consents: string[]
): Promise<string> {
  const write = folder(t);
  const paths = files.map((file, i) => write(`${i}.yml`, typeof file === 'string' ? file : JSON.stringify(file)));
  const flags = paths.flatMap((path) => ['-c', path]);
  const { code, stdout, stderr } = await cluster.trySwarm('stack', 'deploy', ...flags, ...consents, 'shop');
  assert.equal(code, 0, stderr);
  return stdout + stderr;
}

/**
 * Returns what replaces the Internet for a page's stack file: a certificate authority, and an image for the website.
 */
async function localParts(t: TestContext, cluster: Cluster): Promise<object> {
  const write = folder(t);
  await Promise.all([loadProbeImage(cluster.lab), loadImage(cluster.lab, await pebbleImage('pebble'))]);
  const authority = await certificateFor('pebble');
  const contents = {
    root: authority.root,
    certificate: authority.certificate,
    key: authority.key,
    pebble: JSON.stringify({ pebble: PEBBLE }),
  };
  return {
    services: {
      web: { image: PROBE_IMAGE },
      pebble: {
        image: 'pebble',
        environment: { PEBBLE_VA_NOSLEEP: 1, PEBBLE_WFE_NONCEREJECT: 0 },
        configs: [
          { source: 'pebble', target: '/pebble.json' },
          { source: 'certificate', target: PEBBLE.certificate },
          { source: 'key', target: PEBBLE.privateKey },
        ],
      },
    },
    configs: Object.fromEntries(Object.entries(contents).map(([name, text]) => [name, { file: write(name, text) }])),
  };
}

/** Waits until a service's task can connect to a port. */
async function reaches(cluster: Cluster, service: string, host: string, port: number): Promise<void> {
  const task = must(cluster.running(service)[0], `a task of ${service}`);
  await until(`${service} reaches ${host}`, async () => {
    return (await inTask(cluster, task, ['sh', '-c', `nc -w 5 ${host} ${port} < /dev/null`])).code === 0;
  });
}

/** Waits until every node serves the website with a certificate of the authority. */
async function isServed(cluster: Cluster): Promise<void> {
  const web = must(cluster.running('shop_web')[0], 'a task of the website');
  for (const { name, address } of cluster.lab.hosts) {
    const visit = `
      const { connect } = require('tls');
      const socket = connect({ host: '${address}', port: 443, servername: '${SITE}', rejectUnauthorized: false }, () => {
        console.log(socket.getPeerCertificate().issuer.CN);
        socket.end('GET / HTTP/1.0\\r\\nHost: ${SITE}\\r\\n\\r\\n');
      });
      socket.pipe(process.stdout);
      socket.on('error', () => process.exitCode = 1);`;
    await until(`the website is served through ${name}`, async () => {
      const { code, stdout } = await inTask(cluster, web, ['node', '-e', visit]);
      return code === 0 && /^Pebble Intermediate CA/.test(stdout) && /^HTTP\/1\.\d 200/m.test(stdout);
    });
  }
}

const PEBBLE = {
  listenAddress: '0.0.0.0:14000',
  managementListenAddress: '0.0.0.0:15000',
  certificate: '/pebble.pem',
  privateKey: '/pebble.key',
  httpPort: 80,
  tlsPort: 443,
  ocspResponderURL: '',
  externalAccountBindingRequired: false,
};

async function certificateFor(host: string): Promise<{ root: string; certificate: string; key: string }> {
  const [now, random] = [new SystemClock().now(), new SystemRandom()];
  const root = await createRoot('tests', now, random);
  const keys = await generateKeys();
  const csr = Buffer.from(await createNodeCsr(keys));
  const validity = { now, lifetime: 3_600_000 };
  const certificate = await issueApiTlsCertificate(root, csr, { name: host, hosts: [host] }, validity, random);
  return { root: root.certificatePem, certificate, key: await privateKeyToPem(keys.privateKey) };
}
