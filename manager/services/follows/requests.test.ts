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

async function createFollow(feature_level: number) {
  const clock = new SimClock();
  const object = makeCluster({ id: 'c', feature_level });
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object }]);
  let keys = 0;
  const sshKeys: SshKeyTools = {
    generateDeployKey: (_comment, type) => Promise.resolve({ privateKey: 'key', publicKey: `ssh-${type} ${++keys}` }),
    scanHostKeys: () => Promise.resolve(['ssh-rsa AAAA']),
  };
  const api = new FollowApi({ store, clock, sshKeys });
  return (url: string, interval = 0) =>
    api.follow(whole('followStack', { stack: 'shop', spec: { url, interval } }), ANA);
}

test('no adaptive interval is stored while a manager may lead that would poll without a pause', async () => {
  const url = 'git@example.com:shop.git';
  const [mixed, upgraded] = [await createFollow(23), await createFollow(24)];
  const follows = [await mixed(url), await mixed(url, 5e9), await upgraded(url), await upgraded(url, 60e9)];
  assert.deepEqual(
    follows.map(({ spec }) => spec.interval),
    [60e9, 5e9, 0, 60e9],
  );
});

test('Azure DevOps gets an RSA key, also in place of another, and Bitbucket the name that its tokens need', async () => {
  const follow = await createFollow(24);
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
