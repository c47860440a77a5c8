import assert from 'node:assert/strict';
import test from 'node:test';
import { lacksOf } from './needs.js';

const FIT = { system: 'Linux', family: 'debian ', node: 'v22.1.0', engine: '28.5.1', client: 'yes' };

function lacks(facts: Record<string, string>, hasOwnEngine = false): string {
  const lines = Object.entries({ ...FIT, ...facts }).map(([name, value]) => `${name}=${value}\n`);
  return lacksOf(lines.join(''), hasOwnEngine).join('\n');
}

test('the oldest versions are enough', () => {
  assert.equal(lacks({ node: 'v20.19.0', engine: '20.10.5+dfsg1' }), '');
  assert.match(
    lacks({ node: 'v20.9.0', engine: '19.03.8' }),
    /^Node.js 20.9.0 is too old.*\nDocker Engine 19.03.8 is too old/,
  );
});

test('the advice is that of the distribution, or of the nearest relative', () => {
  const none = { node: '', engine: '', client: '' };
  assert.match(
    lacks({ ...none, family: 'linuxmint ubuntu debian' }),
    /apt-get install nodejs[^]*apt-get install docker.io/,
  );
  assert.match(lacks({ ...none, family: 'rocky rhel centos fedora' }), /dnf module install[^]*install\/rhel/);
  assert.match(lacks({ ...none, family: 'constructor' }), /nodejs.org[^]*docs.docker.com/);
});

test('the advice for Node.js leads to one that commands over ssh find', () => {
  for (const node of ['', 'v18.19.0']) assert.match(lacks({ node }), /into \/usr\/local.*nvm/);
});

test('an engine that is installed must run, unless the user names another', () => {
  const stopped = { engine: '', dockerd: 'Docker version 26.1.5, build 411e817' };
  assert.match(lacks(stopped), /^Docker Engine does not run/);
  assert.equal(lacks(stopped, true), '');
  assert.equal(lacks({ ...stopped, client: '' }), '');
});

test('a node needs Linux', () => {
  assert.equal(lacks({ system: 'Darwin' }), 'It runs Darwin, and a node needs Linux.');
});
