import assert from 'node:assert/strict';
import test from 'node:test';
import { isOtherRepository, normalizeRemote } from './repository.js';

test('remotes: all spellings have one name, without credentials', () => {
  for (const url of [
    'https://github.com/acme/shop',
    'https://x-access-token:secret@GitHub.com:443/Acme/shop.git/',
    'https://secret@github.com/acme/shop.git?token=secret#secret',
    'https://me@example.com:sec/ret@github.com/acme/shop',
    'git@github.com:acme/shop.git',
    'github.com:/acme/shop',
    'ssh://git@ssh.github.com:443/acme/shop.git',
    'git+ssh://git@github.com/acme/shop',
  ])
    assert.equal(normalizeRemote(url), 'github.com/acme/shop', url);
  for (const [https, ssh] of [
    ['https://acme@dev.azure.com/acme/web/_git/shop', 'git@ssh.dev.azure.com:v3/acme/web/shop'],
    ['https://git.example.com/scm/web/shop.git', 'ssh://git@git.example.com:7999/web/shop.git'],
  ] as const)
    assert.equal(normalizeRemote(https), normalizeRemote(ssh) || 'a name');
});

test('remotes: a path has no name, and neither has a URL whose credentials are unclear', () => {
  for (const url of [
    ...['', '/srv/git/shop.git', '../shop', 'file:///srv/shop', 'C:/git/shop'],
    ...[
      'https://me:sec?ret@github.com/acme/shop',
      'https://github.com/shop?token=a@secret/b',
      'https://me:secret/shop',
    ],
    ...['ext::ssh -i secret host %S shop', 'hg::https://me:secret/shop'],
  ])
    assert.equal(normalizeRemote(url), '', url);
});

test('repositories: forks, aliases and shallow clones are the same, and projects from one template are not', () => {
  const parse = (text: string) => ({ remote: text.split(' ')[0] ?? '', root_commit: text.split(' ')[1] ?? '' });
  const cases = {
    'a.com/acme/shop': false,
    'a.com/ana/shop r1': false,
    'work/acme/shop': false,
    ' r1': false,
    'a.com/acme/wiki r1': true,
    'a.com/ana/shop r2': true,
    'b.com/acme/shop': true,
    ' r2': true,
  };
  for (const [other, expected] of Object.entries(cases))
    assert.equal(isOtherRepository(parse('a.com/acme/shop r1'), parse(other)), expected, other);
});
