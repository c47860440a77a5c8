import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { findTokenUser, parseGitRemote } from '../../../model/follow/remote.js';
import { makeCluster } from '../../../proto/objects.js';
import { ANA } from '../../testing/follows.js';
import { whole } from '../../testing/roles.js';
import { storeWith } from '../../testing/store.js';
import { FollowApi } from './requests.js';
import type { SshKeyTools } from './runner.js';

async function createFollow() {
  const clock = new SimClock();
  const object = makeCluster({ id: 'c' });
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object }]);
  let keys = 0;
  const sshKeys: SshKeyTools = {
    generateDeployKey: (_comment, type) => Promise.resolve({ privateKey: 'key', publicKey: `ssh-${type} ${++keys}` }),
    scanHostKeys: () => Promise.resolve(['ssh-rsa AAAA']),
  };
  const api = new FollowApi({ store, clock, sshKeys });
  return (url: string) => api.follow(whole('followStack', { stack: 'shop', spec: { url } }), ANA);
}

test('Azure DevOps gets an RSA key, also in place of another, and Bitbucket the name that its tokens need', async () => {
  const follow = await createFollow();
  const keys: string[] = [];
  for (const url of [
    'git@example.com:shop.git',
    'git@ssh.dev.azure.com:v3/acme/shop/a',
    'git@ssh.dev.azure.com:v3/acme/shop/b',
  ])
    keys.push((await follow(url)).deploy_key);
  assert.deepEqual(keys, ['ssh-ed25519 1', 'ssh-rsa 2', 'ssh-rsa 2']);
  assert.deepEqual(
    ['bitbucket.org', 'ana@bitbucket.org'].map((host) => findTokenUser(parseGitRemote(`https://${host}/acme/shop`))),
    ['x-token-auth', 'ana'],
  );
});
