/** Builds the images of services with the user's docker command. */
import { execFile, spawn, type StdioOptions } from 'node:child_process';
import { Readable } from 'node:stream';
import { detectBuildKit, type BuildKitClient } from '../../host/buildkit.js';
import { swarmError } from '../../lib/errors.js';
import type { BuildLimits } from '../../model/follow/build-calls.js';
import { createWarning } from '../../model/warnings/warning.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import type { Io } from '../app.js';
import { printWarning } from '../render/warning.js';
import { toBuildCommand, toLimitFlags, type BuildCommand, type BuildTarget } from './build-command.js';
import { findBuildKitNeed } from './buildkit-needs.js';
import { dockerMissingError } from './local-engine.js';
import { isContextRandomized, withReproducibleContext, type PackedContext } from './reproducible-context.js';

const STDERR = 2;

const NO_LIMITS = 'builds have no limits: for BuildKit, their node needs Docker Engine 23 and writable cgroups';
const OLD_BUILDKIT_ADVICE =
  '. This docker command has an old BuildKit, for which a Dockerfile with heredocs or newer flags must begin with "# syntax=docker/dockerfile:1"';

export class ImageBuilder {
  readonly #io: Io;
  readonly #isQuiet: boolean;
  readonly #client: BuildKitClient;
  readonly #limits: BuildLimits | undefined;

  private constructor(io: Io, isQuiet: boolean, client: BuildKitClient, limits: BuildLimits | undefined) {
    this.#io = io;
    this.#isQuiet = isQuiet;
    this.#client = client;
    this.#limits = limits;
  }

  /** Uses the current buildx builder if buildx is installed, as Compose does. Throws DOCKER_MISSING. */
  static async detect(
    io: Io,
    { quiet, limits }: { quiet: boolean; limits?: BuildLimits | undefined },
  ): Promise<ImageBuilder> {
    const isBuildKitDisabled = /^(0|f|false)$/i.test(io.env['DOCKER_BUILDKIT'] ?? '');
    const client = isBuildKitDisabled ? 'none' : await detectBuildKit((args) => queryDocker(io, args));
    return new ImageBuilder(io, quiet, client, limits);
  }

  /** Throws BUILD_NEEDS_BUILDKIT. */
  checkBuild(build: ServiceBuild): void {
    const need = this.#client === 'none' ? findBuildKitNeed(build) : undefined;
    if (need !== undefined) throw swarmError('BUILD_NEEDS_BUILDKIT', { service: build.service, need });
  }

  /**
   * Builds the image into the local engine. All output goes to stderr. Throws BUILD_FAILED.
   * For the classic builder, the docker command sometimes adds a file with a random name to the build context. In that
   * case this method packs the context itself, so that equal sources give equal images.
   */
  async build(build: ServiceBuild, target: BuildTarget): Promise<void> {
    // The built-in BuildKit is no default, since engines of its age cannot limit its builds.
    const client = this.#client === 'built-in' && findBuildKitNeed(build) === undefined ? 'none' : this.#client;
    const run = async (packed?: PackedContext): Promise<void> => {
      if (await this.#run(client, toBuildCommand(build, target, packed))) return;
      const suggestion = client === 'built-in' ? OLD_BUILDKIT_ADVICE : '';
      throw swarmError('BUILD_FAILED', { service: build.service, platform: target.platform }, { suggestion });
    };
    await (client === 'none' && isContextRandomized(build) ? withReproducibleContext(this.#io, build, run) : run());
  }

  #run(client: BuildKitClient, { args, env, input }: BuildCommand): Promise<boolean> {
    const command = client === 'buildx' ? ['buildx', 'build', '--load'] : ['build'];
    const quiet = this.#isQuiet ? ['--quiet'] : [];
    const limits = this.#limits ? toLimitFlags(this.#limits, client !== 'none') : [];
    if (this.#limits && limits.length === 0) printWarning(this.#io, createWarning('build_unlimited', NO_LIMITS));
    // On a terminal, the builder draws its own display.
    const output = this.#io.terminalSize ? STDERR : 'pipe';
    const stdio: StdioOptions = ['pipe', this.#isQuiet ? 'ignore' : output, output];
    const builderEnv = client === 'built-in' ? { ...env, DOCKER_BUILDKIT: '1' } : env;
    return runDocker(this.#io, { args: [...command, ...quiet, ...limits, ...args], env: builderEnv, input }, stdio);
  }
}

/** Resolves to the output of the docker command, or to undefined if it fails. */
function queryDocker({ cwd, env }: Io, args: readonly string[]): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    execFile('docker', args, { cwd, env }, (error, stdout) => resolve(error ? undefined : stdout)).prependOnceListener(
      'error',
      (error) => reject(dockerMissingError(error)),
    );
  });
}

/** Resolves to whether the docker command succeeded. */
function runDocker(io: Io, { args, env, input }: BuildCommand, stdio: StdioOptions): Promise<boolean> {
  const docker = spawn('docker', args, { cwd: io.cwd, env: { ...io.env, ...env }, stdio });
  docker.stdin?.on('error', () => undefined); // docker may exit without reading
  const source = Readable.from(input).once('error', () => docker.kill()); // or docker would build a partial context
  if (docker.stdin) source.pipe(docker.stdin);
  for (const output of [docker.stdout, docker.stderr]) output?.on('data', (chunk: Buffer) => io.err(chunk));
  return new Promise((resolve, reject) => {
    docker.once('error', (error) => reject(dockerMissingError(error)));
    docker.once('close', (code) => resolve(code === 0));
  });
}
