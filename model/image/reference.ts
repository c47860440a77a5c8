/** Adds the tag `latest` to an image reference that has neither a tag nor a digest (Docker's TagNameOnly). */
export function withTag(image: string): string {
  if (image === '' || image.includes('@')) return image;
  const name = image.slice(image.lastIndexOf('/') + 1);
  return name.includes(':') ? image : `${image}:latest`;
}

/** Returns a default name for services of the image, such as "nginx" for registry/library/nginx:1.27. */
export function deriveServiceName(image: string): string {
  return /([a-zA-Z0-9-]+)[^/]*$/.exec(withoutDigest(image).replace(/:[^/]*$/, ''))?.[1] ?? 'service';
}

/**
 * Adds the digest of the tag to a reference, in Docker's short form: `nginx` becomes `nginx:latest@sha256:…`. A
 * reference that already has a digest stays as it is.
 */
export function withDigest(image: string, digest: string): string {
  if (image === '' || image.includes('@')) return image;
  return `${withTag(image.replace(/^(?:index\.)?docker\.io\/(?:library\/)?/, ''))}@${digest}`;
}

export const withoutDigest = (image: string): string => image.replace(/@.*$/, '');

/** Returns "sha256:…", or "" for a reference without a digest. */
export const getImageDigest = (image: string): string => /@(.*)$/.exec(image)?.[1] ?? '';

/** Whether the references are equal, or have the same digest. A tag differs from that tag with a digest. */
export const isIdenticalImage = (a: string, b: string): boolean =>
  a === b || (getImageDigest(a) !== '' && getImageDigest(a) === getImageDigest(b));

/**
 * Whether `name` refers to `image`. A name without a digest matches the image with any digest. A name with a digest
 * matches only itself.
 */
export function matchesImageReference(image: string, name: string): boolean {
  const normalize = (reference: string): string => withDigest(withoutDigest(reference), '');
  return image === name || (!name.includes('@') && normalize(image) === normalize(name));
}

/** Name of Docker Hub in Docker's config.json. */
export const DOCKER_HUB_CONFIG_KEY = 'https://index.docker.io/v1/';

/** Returns the registry of an image reference, as Docker's config.json names it. */
export function parseImageRegistry(image: string): string {
  const slash = image.indexOf('/');
  const first = slash < 0 ? '' : image.slice(0, slash);
  const isHost = first === 'localhost' || /[.:]/.test(first) || first !== first.toLowerCase();
  return !isHost || first === 'docker.io' || first === 'index.docker.io' ? DOCKER_HUB_CONFIG_KEY : first;
}

/** Returns the name with its registry and its tag: "docker.io/library/nginx:latest" for "nginx". */
export function toFullImageName(image: string): string {
  if (parseImageRegistry(image) !== DOCKER_HUB_CONFIG_KEY) return withTag(image);
  const path = withTag(image.replace(/^(?:index\.)?docker\.io\//, ''));
  return `docker.io/${path.includes('/') ? '' : 'library/'}${path}`;
}
