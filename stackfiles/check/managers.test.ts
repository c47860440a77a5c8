import assert from 'node:assert/strict';
import test from 'node:test';
import { loadFiles, refusal, web } from '../testing/files.js';

const refused = (text: string, name = 'st'): string =>
  refusal(() => loadFiles({ 'a.yml': text }, { toDeploy: true, name }));
const onlyPrinted = (text: string): void => void loadFiles({ 'a.yml': text }, { name: 'st' });

test('invalid service names are refused with a suggestion, but "stack config" prints them', () => {
  const text =
    'services:\n  db..com: {image: b}\n  web-: {image: b, networks: [host]}\n  wazuh.master: {image: b}\nnetworks: {host: {external: true}}\n';
  const rule = 'the name of a service has letters and digits, with "-", "_" or one "." between them';
  assert.deepEqual(refused(text).split('\n'), [
    `a.yml:2:3: services.db..com: ${rule}: write "db--com"`,
    `a.yml:3:3: services.web-: ${rule}: write "web"`,
  ]);
  onlyPrinted(text);
});

test('a network that the stack creates needs a valid name too', () => {
  const top = 'networks: {ab.: , c.d: {external: true}, e: {name: e..f}, g.h: , i.: }';
  const rule = 'the name of a network has letters and digits, with "-", "_" or one "." between them';
  assert.deepEqual(refused(web('networks: [ab., c.d, e, g.h]', top)).split('\n'), [
    `a.yml:3:12: networks.ab.: ${rule}: give it one, as in "name: st_ab"`,
    `a.yml:3:46: networks.e.name: ${rule}: give it one, as in "name: e--f"`,
  ]);
  onlyPrinted(web('networks: [ab., e]', top));
});

test('a name is refused if it is too long together with the name of its stack', () => {
  const stack = 's'.repeat(60);
  assert.deepEqual(refused(web('networks: [n]', 'networks: {n: {name: ok}}'), stack).split('\n'), [
    `a.yml:2:2: services.web: "${stack}_web" has 64 characters, and a name at most 63: shorten the name of the service or the stack`,
  ]);
  assert.deepEqual(refused(web('networks: [net]', 'networks: {net: }').replace('web', 'w'), stack).split('\n'), [
    `a.yml:3:12: networks.net: "${stack}_net" has 64 characters, and a name at most 63: shorten the name of the network or the stack`,
  ]);
});

test('a task in the network of its node cannot join another network', () => {
  const text = web('networks: [n, out]', 'networks: {n: , out: {external: true, name: host}}');
  assert.equal(
    refused(text),
    'a.yml:2:18: services.web.networks.out: a task in the network "host" can be in no other network: leave out this one, or the others',
  );
  onlyPrinted(text);
});

test('slips in our templates are refused with their place, and those of other programs are not', () => {
  const text = web(
    'hostname: "{{.Nod.ID}}", environment: {A: "{{.Node.ID}}", FORMAT: "{{ title }}/x"}, env_file: x.env',
  );
  const load = () => loadFiles({ 'a.yml': text, 'x.env': 'B={{ b .Task.ID }}' }, { toDeploy: true, name: 'st' });
  const remedy = 'For the text "{{" itself, write {{"{{"}}';
  assert.deepEqual(refusal(load).split('\n'), [
    `a.yml:2:18: services.web.hostname: expanding hostname failed: template:1:3: can't evaluate field Nod. ${remedy}`,
    `a.yml:2:43: services.web.environment.B: expanding env B failed: template:1:4: function "b" not defined. ${remedy}`,
  ]);
});

test('an unknown capability is refused before a node would refuse it', () => {
  const text = web('cap_add: [net_admin, SYS_TIM, CAP_BPF], cap_drop: [ALL, CAP_NET_ROW, nonsense]');
  assert.deepEqual(refused(text).split('\n'), [
    'a.yml:2:18: services.web.cap_add: Linux has no capability "SYS_TIM": did you mean "SYS_TIME"?',
    'a.yml:2:58: services.web.cap_drop: Linux has no capability "CAP_NET_ROW": did you mean "CAP_NET_RAW"?',
    'a.yml:2:58: services.web.cap_drop: Linux has no capability "nonsense"',
  ]);
  onlyPrinted(text);
});

test('memory without a unit is refused with its place', () => {
  const text = web('mem_limit: 512, deploy: {resources: {reservations: {memory: "64"}}}');
  const said = (bytes: number): string => `${bytes} bytes are too little: write for example 64M`;
  assert.deepEqual(refused(text).split('\n'), [
    `a.yml:2:18: services.web.mem_limit: ${said(512)}`,
    `a.yml:2:70: services.web.deploy.resources.reservations.memory: ${said(64)}`,
  ]);
  onlyPrinted(text);
});
