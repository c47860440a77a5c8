/** The files in testdata/ are the input chains of the real programs. In those of firewalld, eth1 is in another zone. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { adviseOnBlockedPorts, findBlockedPorts, formatOpenCommand, type HostListings } from './blocked-ports.js';

const read = (name: string): string =>
  readFileSync(join(import.meta.dirname, `../../../model/firewall/testdata/${name}.txt`), 'utf8');

const HOST: HostListings = {
  nft: '',
  iptables: '-P INPUT ACCEPT\n',
  addresses: ['eth0', 'eth1', 'docker0', 'sw-100a'].map((name) => `2: ${name}    inet 10.0.0.1/24`).join('\n'),
  routes: 'default via 10.0.0.254 dev eth0 proto dhcp',
};
const VIA_ETH1 = { routes: 'default via 10.0.0.254 dev eth1' };

const listBlocked = (listings: Partial<HostListings>): string =>
  findBlockedPorts({ ...HOST, ...listings })
    .map(({ zone, ports, isDenied, exceptions }) =>
      [zone, ports.join(), isDenied && 'denied', ...exceptions].filter(Boolean).join(' '),
    )
    .join('; ');

const withUfw = (...rules: string[]) => ({
  iptables: read('ufw') + rules.map((rule) => `-A ufw-user-input ${rule}\n`).join(''),
});

test('ufw: a port is open if a rule for it accepts somebody, or all is accepted at the default route', () => {
  const limit = '-p tcp -m tcp --dport 80 -m conntrack --ctstate NEW -m recent --update --hitcount 6 -j ufw-user-limit';
  for (const [blocked, ...rules] of [
    ['80,443'],
    [
      '80,443 at eth1 from 10.0.0.0/8',
      '-p tcp -m tcp --dport 8080 -j ACCEPT',
      '-s 10.0.0.0/8 -j ACCEPT',
      '-i eth1 -j ACCEPT',
    ],
    ['443', '-p tcp -m tcp --dport 80 -j ACCEPT', '-p udp -m udp --dport 443 -j ACCEPT'],
    ['443', limit, '-p tcp -m tcp --dport 80 -j ufw-user-limit-accept'],
    ['', '-s 10.1.0.1/32 -p tcp -m multiport --dports 80,400:500 -j ACCEPT'],
    ['', '-s 10.1.0.1/32 -j DROP', '-i eth0 -j ACCEPT'],
    ['', '-d 10.0.0.1/32 -j ACCEPT'],
    ['80,443 at eth1', '-i eth1 -p tcp -m multiport --dports 80,443 -m comment --comment "no -j DROP" -j ACCEPT'],
    ['80 denied; 443', '-p tcp -m tcp --dport 80 -j DROP', '-p tcp -m tcp --dport 80 -j ACCEPT'],
  ])
    assert.equal(listBlocked(withUfw(...rules)), blocked, rules.join('\n'));
  assert.equal(listBlocked({ iptables: read('ufw').replace('INPUT DROP', 'INPUT ACCEPT') }), '');
});

for (const version of ['2.3', '2.5'])
  test(`firewalld ${version}: the zone of the visitors' interface decides, with its ports, rich rules and target`, () => {
    const recorded = read(`firewalld-${version}`);
    /** Replaces the rules of chains. */
    const withChains = (chains: Record<string, string>): { nft: string } => ({
      nft: recorded.replace(/(chain filter_IN_(\w+) \{\n)[^]*?^\t\}/gm, (whole, head: string, name: string) => {
        const rules = { public_allow: '', public_deny: '', work_allow: '', ...chains }[name];
        return rules === undefined ? whole : `${head}${rules}\n\t}`;
      }),
    });
    assert.equal(listBlocked({ nft: recorded }), 'public 80 denied from 10.9.0.0/16');
    for (const [blocked, chains] of [
      ['public 80,443', {}],
      [
        'public 80,443 from 10.9.0.0/16 from 10.1.0.2',
        { public_allow: 'ip saddr 10.1.0.2 accept\nudp dport 443 accept', work_allow: 'accept' },
      ],
      ['public 443', { public_allow: 'tcp dport 80 ct state { new, untracked } accept' }],
      ['public 80', { public_allow: 'tcp dport 400-500 accept', public_post: 'tcp dport 80 drop' }],
      ['', { public_allow: 'meta l4proto tcp accept', public_deny: 'ip saddr @banned drop' }],
      ['', { public_pre: 'ip saddr 10.1.0.1 tcp dport { 80, 443 } limit rate 5/second accept' }],
      ['public 443 at eth1', { work_allow: 'tcp dport 80 accept', internal_allow: 'tcp dport 443 accept' }],
    ] as const)
      assert.equal(listBlocked(withChains(chains)), blocked, JSON.stringify(chains));
    assert.equal(listBlocked({ ...withChains({}), ...VIA_ETH1 }), 'internal 80,443');
    assert.equal(listBlocked({ ...withChains({}), routes: '', addresses: '' }), 'public 80,443');
    assert.equal(listBlocked({ nft: withChains({}).nft.replaceAll('"wg-swarm"', '"eth0"') }), '', 'the zone trusted');
    const { nft } = withChains({ internal_allow: 'accept' });
    assert.equal(listBlocked({ nft }), 'public 80,443 at eth1');
    assert.equal(listBlocked({ nft: nft.replaceAll('IN_internal', 'IN_docker') }), 'public 80,443');
  });

test('firewalld with the back end iptables', () => {
  const iptables = read('firewalld-iptables');
  assert.equal(listBlocked({ iptables }), 'public 443');
  assert.equal(listBlocked({ iptables, ...VIA_ETH1, addresses: '' }), 'dmz 80,443');
});

test('the advice opens only what is blocked, and says if a rule is in the way', () => {
  assert.equal(
    formatOpenCommand({ firewall: 'firewalld', zone: 'dmz', ports: [443] }),
    'firewall-cmd --zone=dmz --add-service=https && firewall-cmd --permanent --zone=dmz --add-service=https',
  );
  assert.match(
    adviseOnBlockedPorts({ firewall: 'ufw', zone: undefined, ports: [80], isDenied: true }),
    /^remove the rule that refuses TCP 80 .*"ufw status numbered".*"ufw allow 80\/tcp"/,
  );
});

test('plain iptables: rules that admit only SSH block both ports, until the advised rule is inserted', () => {
  const rules = [
    '-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT',
    '-A INPUT -p icmp -j ACCEPT',
    '-A INPUT -i lo -j ACCEPT',
    '-A INPUT -p tcp -m state --state NEW -m tcp --dport 22 -j ACCEPT',
    '-A INPUT -j REJECT --reject-with icmp-host-prohibited',
  ];
  const withRules = (...lines: string[]) => ({ iptables: `${HOST.iptables}${lines.join('\n')}\n` });
  const [blocked] = findBlockedPorts({ ...HOST, ...withRules(...rules) });
  assert.deepEqual([blocked?.firewall, blocked?.ports], ['iptables', [80, 443]]);
  assert.match(adviseOnBlockedPorts(blocked!), /^run "iptables -I INPUT .*, and add that rule to those .* at boot$/);
  assert.equal(listBlocked(withRules(formatOpenCommand(blocked!).replace('iptables -I', '-A'), ...rules)), '');
  assert.equal(listBlocked({ iptables: '-P INPUT DROP\n' }), '80,443');
  assert.equal(listBlocked(withRules('-A INPUT -s 192.0.2.7/32 -j DROP', '-A FORWARD -j DROP')), '');
});
