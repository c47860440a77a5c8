import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { parseRoute } from '../../model/route/syntax.js';
import { findFirewallObstacle } from './obstacles.js';

const read = (name: string): string =>
  readFileSync(join(import.meta.dirname, `../../../model/firewall/testdata/${name}.txt`), 'utf8');

const PLAIN = 'shop.test:80,tls=none';
const SECURE = 'shop.test:80,tls=internal';

/** The default route is at eth0. */
async function judge({ nft = '', iptables = '' }, route = SECURE): Promise<string> {
  const addresses = ['eth0', 'eth1', 'docker0', 'sw-100a'].map((name) => `2: ${name} inet 10.0.0.1/24\n`).join('');
  const run = ([program, word]: readonly string[]) => {
    const ofIp = word === 'route' ? 'default via 10.0.0.254 dev eth0' : addresses;
    const stdout = program === 'ip' ? ofIp : program === 'nft' ? nft : iptables;
    return Promise.resolve({ code: 0, stdout, stderr: '' });
  };
  const obstacle = await findFirewallObstacle({ run }, [parseRoute(route)]);
  return obstacle ? `${obstacle.may_be_intended ? 'note' : 'problem'}: ${obstacle.cause}. ${obstacle.advice}` : '';
}

const withUfw = (...rules: string[]) => ({
  iptables: read('ufw') + rules.map((rule) => `-A ufw-user-input ${rule} -j ACCEPT\n`).join(''),
});

test('ports that are open only to a balancer or a VPN get a note, which says where they are open', async () => {
  for (const [rule, where] of [
    ['-i eth1', 'at eth1'],
    ['-i tailscale0', 'at tailscale0'],
    ['! -i eth0', 'at eth1'],
    ['-i eth1 -p tcp -m multiport --dports 80,443', 'at eth1'],
    ['-i eth1 -s 198.51.100.7/32', 'at eth1'],
    ['-s 10.0.0.0/16', 'from 10.0.0.0/16'],
  ] as const)
    assert.match(
      await judge(withUfw(rule)),
      new RegExp(`^note: ufw blocks TCP 80 and 443, except ${where}\\. .*"ufw allow 80,443/tcp"`),
    );
  const nft = read('firewalld-2.5')
    .replace(/(chain filter_IN_(public|work)_(deny|allow) \{)[^]*?\t\}/g, '$1\n\t}')
    .replace('"eth1" jump filter_IN_internal', '"eth1" jump filter_IN_trusted');
  assert.match(await judge({ nft }), /^note: firewalld blocks TCP 80 and 443, except at eth1\. .*--zone=public/);
});

test('rules for containers, nodes and administrators let no visitor in', async () => {
  const devices = ['sw-+', 'sw-100a', 'wg-swarm', 'docker0', 'docker+', 'br-+', 'br-0123456789ab'];
  const rules = [...devices.map((name) => `-i ${name}`), '-i eth1 -p tcp --dport 2377', '-s 198.51.100.7/32'];
  assert.match(
    await judge(withUfw(...rules)),
    /^problem: ufw blocks TCP 80 and 443\. Run "ufw allow 80,443\/tcp".* swarm-ts\.proxy=false$/,
  );
});

test('only a port that the routes need is a problem', async () => {
  const only = (port: number) => withUfw(`-p tcp -m tcp --dport ${port}`);
  assert.equal(await judge(only(80), PLAIN), '');
  assert.match(await judge(only(80)), /^problem: ufw blocks TCP 443\./);
  assert.match(await judge(withUfw(), PLAIN), /^problem: ufw blocks TCP 80\. Run "ufw allow 80\/tcp"/);
  assert.match(await judge(only(443), PLAIN), /^problem: ufw blocks TCP 80\./);
  assert.match(await judge(only(443)), /^note: ufw blocks TCP 80\./);
});
