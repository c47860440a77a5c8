/** Finds out whether the docker command can build with BuildKit. */

/** `built-in`: the command is so old that it still has BuildKit's client, as in Debian 12. */
export type BuildKitClient = 'buildx' | 'built-in' | 'none';

/** From this version on, the docker command needs the plugin buildx for BuildKit. */
export const BUILDX_NEEDED_FROM = 23;

/** `runDocker` resolves to what the docker command prints, or to undefined if it fails. */
export async function detectBuildKit(
  runDocker: (args: readonly string[]) => Promise<string | undefined>,
): Promise<BuildKitClient> {
  if ((await runDocker(['buildx', 'version'])) !== undefined) return 'buildx';
  const major = /^Docker version (\d+)/m.exec((await runDocker(['--version'])) ?? '')?.[1];
  return Number(major) < BUILDX_NEEDED_FROM ? 'built-in' : 'none';
}
