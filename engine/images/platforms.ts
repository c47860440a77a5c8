/**
 * Interprets an engine's responses about an image: on which platforms it runs, and whether it was loaded. A "build" is
 * the variant of an image for one platform.
 */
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

/** In OCI terms: "linux", "arm", "v7". */
export interface ImagePlatform {
  os: string;
  architecture: string;
  variant: string;
}

export interface HostPlatform {
  os: string;
  /** As the kernel names it: "armv7l". */
  architecture: string;
  /** The OCI names of the architectures that the host emulates. Undefined if unknown. */
  emulated: readonly string[] | undefined;
}

/** The part of a node's description that decides which images it runs. */
interface PlatformDescription {
  platform: { os: string; architecture: string };
  emulation: { architectures: readonly string[] } | null;
}

export const getHostPlatform = (description: PlatformDescription | null): HostPlatform => ({
  os: description?.platform.os ?? '',
  architecture: description?.platform.architecture ?? '',
  emulated: description?.emulation?.architectures,
});

/** A build: the variant of an image for one platform. */
export interface PlatformImage {
  platform: ImagePlatform;
  /** The engine shows this build unless a request names another platform. */
  isDefault: boolean;
  /** The image lists other platforms too, whether the engine has them or not. */
  isOneOfSeveral?: boolean;
  /** The layers are not unpacked: the engine has not needed them yet, has failed to unpack them, or lacks some. */
  isPacked: boolean;
}

/** Returns the builds that the engine has. */
export function listPlatformImages(image: InspectedImage): PlatformImage[] {
  const { Os, Architecture, Variant, RootFS, Manifests } = image;
  const defaultPlatform = parsePlatform({ os: Os, architecture: Architecture, variant: Variant });
  const hasLayers = (RootFS?.Layers ?? []).length > 0;
  const isOneOfSeveral = (Manifests ?? []).filter(({ ImageData }) => ImageData).length > 1;
  const listed = (Manifests ?? []).flatMap(({ Available, ImageData }) => {
    if (!Available || !ImageData) return [];
    const platform = parsePlatform(ImageData.Platform ?? {});
    const isDefault = platform.architecture === defaultPlatform.architecture;
    return [{ platform, isDefault, isOneOfSeveral, isPacked: hasLayers && ImageData.Size?.Unpacked === 0 }];
  });
  return listed.length > 0
    ? listed
    : [{ platform: defaultPlatform, isDefault: true, isPacked: isImageIncomplete(image) }];
}

/**
 * Whether the engine has the image's name, but not all of its layers. Only engines with the containerd image store
 * allow that. A manifest without `ImageData` is an attestation.
 */
export const isImageIncomplete = ({ Manifests }: InspectedImage): boolean =>
  Manifests?.length ? !Manifests.some(({ Available, ImageData }) => Available && ImageData) : false;

/** The response may come from a worker, so its values are untrusted. */
function parsePlatform({ os, architecture, variant }: Partial<Record<keyof ImagePlatform, unknown>>): ImagePlatform {
  const toText = (value: unknown): string => (typeof value === 'string' ? value : '');
  return { os: toText(os), architecture: toText(architecture), variant: toText(variant) };
}

/**
 * By the kernel's name: the OCI architectures that run without emulation, best first. Architectures that are not listed
 * have the same name in both.
 */
const ARCHITECTURES: readonly (readonly [kernel: RegExp, images: readonly string[]])[] = [
  [/^(x86_64|amd64)$/, ['amd64', '386']],
  [/^(aarch64|arm64)$/, ['arm64', 'arm']],
  [/^armv\d/, ['arm']],
  [/^i\d86$/, ['386']],
  [/^loongarch64$/, ['loong64']],
  [/^mips64$/, ['mips64le', 'mips64']],
];

const getNativeArchitectures = ({ architecture }: HostPlatform): readonly string[] =>
  ARCHITECTURES.find(([kernel]) => kernel.test(architecture))?.[1] ?? [architecture];

/** How a host runs a build. `perhaps`: it needs an emulator, and the host does not report which emulators it has. */
export type ExecutionMode = 'natively' | 'emulated' | 'perhaps';

export interface PlatformChoice {
  build: PlatformImage;
  /** How the host would run the build. */
  runs: ExecutionMode;
}

/** An empty value, from the image or the host, matches everything. */
const matchesOrIsEmpty = (a: string, b: string): boolean => a === b || a === '' || b === '';

/** Returns the build that suits the host best: a native one before an emulated one. */
export function choosePlatformImage(builds: readonly PlatformImage[], host: HostPlatform): PlatformChoice | undefined {
  const sameOs = builds.filter(({ platform }) => matchesOrIsEmpty(platform.os, host.os));
  const native = findNativeBuild(sameOs, host);
  if (native) return { build: native, runs: 'natively' };
  const { emulated } = host;
  const candidates = sameOs.filter(({ platform }) => emulated?.includes(platform.architecture) ?? true);
  const build = candidates.find(({ isDefault }) => isDefault) ?? candidates[0];
  return build && { build, runs: emulated ? 'emulated' : 'perhaps' };
}

function findNativeBuild(builds: readonly PlatformImage[], host: HostPlatform): PlatformImage | undefined {
  const parseArmVersion = (text: string): number => Number(/^(?:arm)?v(\d+)/.exec(text)?.[1]);
  const candidates = builds.filter(
    ({ platform }) => !(parseArmVersion(platform.variant) > parseArmVersion(host.architecture)),
  );
  return getNativeArchitectures(host).flatMap((architecture) =>
    candidates.filter(
      ({ platform }) =>
        matchesOrIsEmpty(platform.architecture, architecture) || platform.architecture === host.architecture,
    ),
  )[0];
}

/**
 * Whether the engine may have failed to unpack the build, which only loading it again would reveal. Engines unpack only
 * native builds when they load an image, so other builds stay packed until their first container.
 */
export const mayHaveFailedToUnpack = ({ build, runs }: PlatformChoice): boolean =>
  build.isPacked && runs === 'natively';

/** Returns the platform for which an image for this host is built. */
export function getNativePlatform(host: HostPlatform): ImagePlatform {
  const [architecture = ''] = getNativeArchitectures(host);
  // v7 is the highest variant of 32-bit ARM images.
  const version = Math.min(Number(/^armv(\d+)/.exec(host.architecture)?.[1] ?? 0), 7);
  return { os: host.os, architecture, variant: version > 0 ? `v${version}` : '' };
}

/** "linux/arm/v7" */
export const formatPlatform = ({ os, architecture, variant }: ImagePlatform): string =>
  [os, architecture, variant].filter(Boolean).join('/');

/** Explains why none of the builds is native to the host. */
export function describePlatformMismatch(builds: readonly PlatformImage[], host: HostPlatform): string {
  const names = builds.map(({ platform }) => formatPlatform(platform));
  return `the image is for ${[...new Set(names)].join(', ')}, but the node is ${host.os}/${host.architecture}`;
}

/**
 * Returns the query of GET /images/{name}/get for the build. Engines without containerd load only one build from an
 * archive. An export without a platform prefers the engine's native platform, even if only another one was pulled.
 */
export const buildExportQuery = ({ platform, isDefault, isOneOfSeveral }: PlatformImage) =>
  isDefault && !isOneOfSeveral ? {} : { platform };

/**
 * Throws ENGINE_REFUSED if the response to POST /images/load reports an error. Its status is 200 even then, and its
 * body is a series of JSON objects. With containerd, an image that cannot be unpacked even counts as loaded.
 */
export function checkImageLoaded(responseBody: string): void {
  const quoted =
    /"(?:error":"|errorDetail":\{(?:"code":\d+,)?"message":"|stream":"(?=Error unpacking image ))((?:[^"\\]|\\.)*)"/.exec(
      responseBody,
    )?.[1];
  if (quoted === undefined) return;
  throw swarmError('ENGINE_REFUSED', {
    action: 'loading the image',
    detail: (JSON.parse(`"${quoted}"`) as string).trim(),
  });
}
