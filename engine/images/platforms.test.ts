import assert from 'node:assert/strict';
import test from 'node:test';
import {
  choosePlatformImage,
  listPlatformImages,
  checkImageLoaded,
  buildExportQuery,
  isImageIncomplete,
} from './platforms.js';

/** Returns the platform that the host would run, of an image with these. */
function chosen(host: string, ...platforms: string[]): string | undefined {
  const Manifests = platforms.map((platform) => {
    const [os = '', architecture = '', variant = ''] = platform.split('/');
    return { Available: true, ImageData: { Platform: { os, architecture, variant } } };
  });
  const builds = listPlatformImages({ Manifests });
  const build = choosePlatformImage(builds, { os: 'linux', architecture: host, emulated: [] })?.build;
  return build && platforms[builds.indexOf(build)];
}

test('engine image: a host runs its own architecture, and the smaller one of its family', () => {
  assert.equal(chosen('x86_64', 'linux/386', 'linux/amd64/v3'), 'linux/amd64/v3');
  assert.equal(chosen('x86_64', 'linux/arm64', 'linux/386'), 'linux/386');
  assert.equal(chosen('aarch64', 'linux/arm/v7'), 'linux/arm/v7');
  assert.equal(chosen('armv6l', 'linux/arm/v7', 'linux/arm/v6'), 'linux/arm/v6');
  assert.equal(chosen('riscv64', 'linux/riscv64'), 'linux/riscv64');
  assert.equal(chosen('armv7l', 'linux/arm64'), undefined);
  assert.equal(chosen('x86_64', 'linux/arm64', 'windows/amd64'), undefined);
});

test('engine image: attestations, and builds that the engine has not pulled, do not count', () => {
  const ImageData = (architecture: string) => ({ Platform: { os: 'linux', architecture } });
  const Manifests = [
    { Available: true, ImageData: ImageData('amd64') },
    { Available: false, ImageData: ImageData('arm64') },
    { Available: true },
  ];
  assert.deepEqual(
    listPlatformImages({ Manifests }).map(({ platform }) => platform.architecture),
    ['amd64'],
  );
});

test('engine image: an image whose only whole manifest is an attestation is incomplete', () => {
  const image = (Available: boolean) => ({
    Manifests: [{ Available, ImageData: { Platform: { os: 'linux', architecture: 'amd64' } } }, { Available: true }],
  });
  assert.deepEqual([image(false), image(true), {}].map(isImageIncomplete), [true, false, false]);
});

test('engine image: a native build comes before an emulated one, and a host that does not say may have an emulator', () => {
  const choose = (emulated: string[] | undefined, ...platforms: [string, string][]) => {
    const builds = platforms.flatMap(([Os, Architecture]) => listPlatformImages({ Os, Architecture }));
    const choice = choosePlatformImage(builds, { os: 'linux', architecture: 'aarch64', emulated });
    return choice && `${choice.build.platform.architecture} ${choice.runs}`;
  };
  assert.equal(choose(['amd64'], ['linux', 'amd64'], ['linux', 'arm64']), 'arm64 natively');
  assert.equal(choose(['amd64'], ['linux', 's390x'], ['linux', 'amd64']), 'amd64 emulated');
  assert.equal(choose(['amd64'], ['linux', 's390x'], ['windows', 'amd64']), undefined);
  assert.equal(choose(undefined, ['linux', 'amd64']), 'amd64 perhaps');
  assert.equal(choose(undefined, ['windows', 'amd64']), undefined);
});

test('engine image: an export names the platform if the image lists others, also ones that were not pulled', () => {
  const platform = { os: 'linux', architecture: 'amd64', variant: '' };
  const pulled = { Available: true, ImageData: { Platform: platform } };
  const queriesBeside = (other: object) =>
    listPlatformImages({ Os: 'linux', Architecture: 'amd64', Manifests: [pulled, other] }).map(buildExportQuery);
  assert.deepEqual(queriesBeside({ Available: false, ImageData: { Platform: { architecture: 'arm64' } } }), [
    { platform },
  ]);
  assert.deepEqual(queriesBeside({ Available: true, Kind: 'attestation' }), [{}]);
});

test('engine image: a failed load is noticed with and without the deprecated field "error"', () => {
  const message = 'no space for "layer"';
  for (const failure of [{ error: message }, { errorDetail: { message } }, { errorDetail: { code: 500, message } }])
    assert.throws(
      () => checkImageLoaded(`{"stream":"Loading"}\r\n${JSON.stringify(failure)}\r\n`),
      /no space for "layer"/,
    );
  checkImageLoaded('{"stream":"Loaded image: errorDetail:1"}');
});
