// Tier: rest
/** The other name server of the guide, with the guide's configuration and the key as its own program prints it. */
import { spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { machine, tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpacked } from '../../../../e2e/images/debian.js';
import { must, until } from '../../../../e2e/lab/run.js';
import { freePort } from '../../../../lib/testing/free-port.js';
import { makeDnsZone } from '../../../../proto/dns-objects.js';
import { providerSuite, ZONE } from '../provider.suite.js';
import { normalizeZoneSpec } from '../settings.js';

providerSuite('rfc2136 with BIND', async (t) => {
  const root = await unpacked(['bind9', 'bind9-libs']);
  const libraries = ['lib', 'usr/lib'].map((lib) => join(root, lib, `${machine()}-linux-gnu`)).join(':');
  const program = (name: string): string[] => [`LD_LIBRARY_PATH=${libraries}`, join(root, 'usr/sbin', name)];
  const secret = await must(['env', ...program('tsig-keygen'), 'swarm']);
  const [folder, port] = [mkdtempSync(join(tmpdir(), 'bind-')), await freePort()];
  const config = `${secret}
    controls {};
    options {
      directory "${folder}"; pid-file none; session-keyfile none;
      listen-on port ${port} { 127.0.0.1; }; listen-on-v6 { none; };
      recursion no; notify no; dnssec-validation no;
    };
    zone "${ZONE}" { type primary; file "zone"; allow-update { key swarm; }; allow-transfer { key swarm; }; };`;
  writeFileSync(join(folder, 'named.conf'), config);
  const lines = ['$TTL 60', '@ SOA ns admin 1 3600 600 86400 1', '@ NS ns', 'ns A 127.0.0.1', '@ MX 10 ns'];
  writeFileSync(join(folder, 'zone'), [...lines, 'old CNAME elsewhere.example.net.', ''].join('\n'));
  const child = spawn('env', [...program('named'), '-g', '-n', '1', '-c', join(folder, 'named.conf')], {
    stdio: 'ignore',
  });
  child.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  t.after(() => child.kill());

  const server = `127.0.0.1:${port}`;
  const lookUp = async (name: string, type: string): Promise<string[]> => {
    const resolver = new Resolver(); // a new one has no cache
    resolver.setServers([server]);
    if (type === 'TXT') return (await resolver.resolveTxt(name)).flat().sort();
    return type === 'A' ? resolver.resolve4(name) : resolver.resolve6(name);
  };
  await until('BIND answers', () => lookUp(`ns.${ZONE}`, 'A').then(Boolean, () => false), { everyMs: 100 });
  const { access } = normalizeZoneSpec(
    makeDnsZone({ spec: { name: ZONE, access: { provider: 'rfc2136', server, secret } } }).spec,
  );
  return { access, wrongSecret: `hmac-sha256:swarm:${'A'.repeat(43)}=`, lookUp };
});
