/** Reads an engine's answers about an image: on which hosts it runs, and whether it was loaded. */
import { swarmError } from '../../lib/errors.js';

/** Fields of GET /images/{name}/json?manifests=1. Only engines that keep images in containerd list manifests. */
export interface InspectedImage {
  Created?: string;
  Os?: string;
  Architecture?: string;
  Variant?: string;
  RootFS?: { Layers?: string[] | null };
  Manifests?: {
    Available?: boolean;
    ImageData?: { Platform?: Partial<ImagePlatform>; Size?: { Unpacked?: number } };
  }[];
}

/** In the words of images: "linux", "arm", "v7". */
export interface ImagePlatform {
  os: string;
  architecture: string;
  variant: string;
}

export interface Host {
  os: string;
  /** In the words of the kernel: "armv7l". */
  architecture: string;
  /** The architectures that it emulates, in the words of images. Undefined: it does not say, as older versions. */
  emulated: readonly string[] | undefined;
}

/** The part of a node's description that decides which images it runs. */
interface Described {
  platform: { os: string; architecture: string };
  emulation: { architectures: readonly string[] } | null;
}

export const hostOf = (description: Described | null): Host => ({
  os: description?.platform.os ?? '',
  architecture: description?.platform.architecture ?? '',
  emulated: description?.emulation?.architectures,
});

/** The part of an image for one platform. */
export interface Build {
  platform: ImagePlatform;
  /** The engine shows this one unless it is asked for another. */
  isDefault: boolean;
  /** The image lists other platforms too, whether the engine has them or not. */
  isOneOfSeveral?: boolean;
  /** Its layers are not unpacked. The engine has not needed them yet, has failed at it, or lacks some. */
  isPacked: boolean;
}

/** Returns the builds that the engine has. */
export function buildsOf(image: InspectedImage): Build[] {
  const { Os, Architecture, Variant, RootFS, Manifests } = image;
  const shown = platformOf({ os: Os, architecture: Architecture, variant: Variant });
  const hasLayers = (RootFS?.Layers ?? []).length > 0;
  const isOneOfSeveral = (Manifests ?? []).filter(({ ImageData }) => ImageData).length > 1;
  const listed = (Manifests ?? []).flatMap(({ Available, ImageData }) => {
    if (!Available || !ImageData) return [];
    const platform = platformOf(ImageData.Platform ?? {});
    const isDefault = platform.architecture === shown.architecture;
    return [{ platform, isDefault, isOneOfSeveral, isPacked: hasLayers && ImageData.Size?.Unpacked === 0 }];
  });
  return listed.length > 0 ? listed : [{ platform: shown, isDefault: true, isPacked: isIncomplete(image) }];
}

/**
 * Whether the engine has the image's name, but not all of its layers. Only one with containerd accepts that. A manifest
 * without `ImageData` is an attestation.
 */
export const isIncomplete = ({ Manifests }: InspectedImage): boolean =>
  Manifests?.length ? !Manifests.some(({ Available, ImageData }) => Available && ImageData) : false;

/** The answer may come from a worker, which can send anything. */
function platformOf({ os, architecture, variant }: Partial<Record<keyof ImagePlatform, unknown>>): ImagePlatform {
  const word = (value: unknown): string => (typeof value === 'string' ? value : '');
  return { os: word(os), architecture: word(architecture), variant: word(variant) };
}

/** The architectures that a processor runs without emulation, its own first. Others have the same name in images. */
const ARCHITECTURES: readonly (readonly [kernel: RegExp, images: readonly string[]])[] = [
  [/^(x86_64|amd64)$/, ['amd64', '386']],
  [/^(aarch64|arm64)$/, ['arm64', 'arm']],
  [/^armv\d/, ['arm']],
  [/^i\d86$/, ['386']],
  [/^loongarch64$/, ['loong64']],
  [/^mips64$/, ['mips64le', 'mips64']],
];

const architecturesOf = ({ architecture }: Host): readonly string[] =>
  ARCHITECTURES.find(([kernel]) => kernel.test(architecture))?.[1] ?? [architecture];

/** How a host runs a build. `perhaps`: only with an emulator, and the host does not say which it has. */
export type Runs = 'natively' | 'emulated' | 'perhaps';

export interface Choice {
  build: Build;
  runs: Runs;
}

/** What the image or the host leaves open suits everything. */
const isAlike = (a: string, b: string): boolean => a === b || a === '' || b === '';

/** Returns the build that suits the host best: a native one before an emulated one. */
export function buildFor(builds: readonly Build[], host: Host): Choice | undefined {
  const ofSystem = builds.filter(({ platform }) => isAlike(platform.os, host.os));
  const native = nativeBuild(ofSystem, host);
  if (native) return { build: native, runs: 'natively' };
  const { emulated } = host;
  const possible = ofSystem.filter(({ platform }) => emulated?.includes(platform.architecture) ?? true);
  const build = possible.find(({ isDefault }) => isDefault) ?? possible[0];
  return build && { build, runs: emulated ? 'emulated' : 'perhaps' };
}

function nativeBuild(builds: readonly Build[], host: Host): Build | undefined {
  const armVersion = (text: string): number => Number(/^(?:arm)?v(\d+)/.exec(text)?.[1]);
  const possible = builds.filter(({ platform }) => !(armVersion(platform.variant) > armVersion(host.architecture)));
  return architecturesOf(host).flatMap((own) =>
    possible.filter(
      ({ platform }) => isAlike(platform.architecture, own) || platform.architecture === host.architecture,
    ),
  )[0];
}

/**
 * Whether the engine may have failed to unpack the build. Only loading it again shows that. When engines load an image
 * they unpack only native builds, so others are packed until their first container.
 */
export const mayBeBroken = ({ build, runs }: Choice): boolean => build.isPacked && runs === 'natively';

/** Returns the platform for which an image for this host is built. */
export function nativePlatform(host: Host): ImagePlatform {
  const [architecture = ''] = architecturesOf(host);
  // Images for 32 bits end with version 7.
  const version = Math.min(Number(/^armv(\d+)/.exec(host.architecture)?.[1] ?? 0), 7);
  return { os: host.os, architecture, variant: version > 0 ? `v${version}` : '' };
}

/** "linux/arm/v7" */
export const platformText = ({ os, architecture, variant }: ImagePlatform): string =>
  [os, architecture, variant].filter(Boolean).join('/');

/** Says why none of the builds is native. */
export function otherPlatform(builds: readonly Build[], host: Host): string {
  const names = builds.map(({ platform }) => platformText(platform));
  return `the image is for ${[...new Set(names)].join(', ')}, but the node is ${host.os}/${host.architecture}`;
}

/**
 * Returns the query of GET /images/{name}/get for the build. Engines without containerd load only one from an archive.
 * An export that names no platform prefers that of the engine's machine, even if only another one was pulled.
 */
export const exportQuery = ({ platform, isDefault, isOneOfSeveral }: Build) =>
  isDefault && !isOneOfSeveral ? {} : { platform };

/**
 * Throws ENGINE_REFUSED if the answer to POST /images/load reports an error. Its status is 200 anyway, and its body is
 * a series of JSON objects. With containerd, an image that cannot be unpacked even counts as loaded.
 */
export function checkLoaded(answer: string): void {
  const quoted =
    /"(?:error":"|errorDetail":\{(?:"code":\d+,)?"message":"|stream":"(?=Error unpacking image ))((?:[^"\\]|\\.)*)"/.exec(
      answer,
    )?.[1];
  if (quoted === undefined) return;
  throw swarmError('ENGINE_REFUSED', {
    action: 'loading the image',
    detail: (JSON.parse(`"${quoted}"`) as string).trim(),
  });
}
