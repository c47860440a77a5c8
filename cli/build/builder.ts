/** Builds the images of services with the user's docker command. */
import { execFile, spawn, type StdioOptions } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { detectBuildKit, type BuildKitClient } from '../../host/buildkit.js';
import { swarmError } from '../../lib/errors.js';
import type { BuildLimits } from '../../model/follow/build-calls.js';
import { createValueRedactor, type TextRedactor } from '../../model/variables/redact.js';
import { createWarning } from '../../model/warnings/warning.js';
import { withSecretValues, type ServiceBuild } from '../../stackfiles/builds.js';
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

interface BuilderOptions {
  quiet: boolean;
  limits?: BuildLimits | undefined;
  /** The values of the sealed variables that the builds have as secrets. */
  sealedValues: ReadonlyMap<string, string>;
}

export class ImageBuilder {
  readonly #io: Io;
  readonly #options: BuilderOptions;
  readonly #client: BuildKitClient;
  /** The current builder of buildx is not the engine's own, but runs in a container or elsewhere. */
  readonly #isSeparate: boolean;

  private constructor(io: Io, options: BuilderOptions, client: BuildKitClient, isSeparate: boolean) {
    this.#io = io;
    this.#options = options;
    this.#client = client;
    this.#isSeparate = isSeparate;
  }

  /** Uses the current buildx builder if buildx is installed, as Compose does. Throws DOCKER_MISSING. */
  static async detect(io: Io, options: BuilderOptions): Promise<ImageBuilder> {
    const isBuildKitDisabled = /^(0|f|false)$/i.test(io.env['DOCKER_BUILDKIT'] ?? '');
    const client = isBuildKitDisabled ? 'none' : await detectBuildKit((args) => queryDocker(io, args));
    // The docker command of a build on a node has no settings that could choose another builder.
    const description = client === 'buildx' && !options.limits ? await queryDocker(io, ['buildx', 'inspect']) : '';
    const [, driver = 'docker'] = /^Driver:\s*(\S+)/m.exec(description ?? '') ?? [];
    return new ImageBuilder(io, options, client, driver !== 'docker');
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
  async build(
    build: ServiceBuild,
    target: BuildTarget,
    { needsLocalImages }: { needsLocalImages: boolean },
  ): Promise<void> {
    const { quiet, limits, sealedValues } = this.#options;
    // The built-in BuildKit is no default, since engines of its age cannot limit its builds.
    const client = this.#client === 'built-in' && findBuildKitNeed(build) === undefined ? 'none' : this.#client;
    const limitFlags = limits ? toLimitFlags(limits, client !== 'none') : [];
    if (limits && limitFlags.length === 0) printWarning(this.#io, createWarning('build_unlimited', NO_LIMITS));
    const usesEngine = needsLocalImages || !this.#isSeparate;
    const flags = [
      ...(client === 'buildx' ? ['buildx', 'build', '--load'] : ['build']),
      ...(usesEngine && this.#isSeparate ? [`--builder=${await findEngineBuilder(this.#io)}`] : []),
      ...(quiet ? ['--quiet'] : []),
      ...limitFlags,
    ];
    const settings = {
      ...(client === 'built-in' && { DOCKER_BUILDKIT: '1' }),
      // The docker command would fetch a registry's tokens itself, without the engine's proxy and authorities. A
      // separate builder keeps that default, so that it gets no password.
      ...(usesEngine && { BUILDKIT_NO_CLIENT_TOKEN: this.#io.env['BUILDKIT_NO_CLIENT_TOKEN'] ?? '1' }),
    };
    const run = async (packed?: PackedContext): Promise<void> => {
      const { args, env, input } = toBuildCommand(
        withSecretValues(build, (name) => sealedValues.get(name)),
        target,
        packed,
      );
      if (await this.#run({ args: [...flags, ...args], env: { ...env, ...settings }, input })) return;
      const suggestion = client === 'built-in' ? OLD_BUILDKIT_ADVICE : '';
      throw swarmError('BUILD_FAILED', { service: build.service, platform: target.platform }, { suggestion });
    };
    await (client === 'none' && isContextRandomized(build) ? withReproducibleContext(this.#io, build, run) : run());
  }

  /** Throws BASE_IMAGE_NOT_PULLED. */
  async pull(image: string, platform: string): Promise<void> {
    const args = ['pull', `--platform=${platform}`, '--', image];
    if (!(await this.#run({ args, env: {}, input: '' }))) throw swarmError('BASE_IMAGE_NOT_PULLED', { image });
  }

  #run(command: BuildCommand): Promise<boolean> {
    const { quiet, sealedValues } = this.#options;
    const redact = sealedValues.size > 0 ? createValueRedactor([...sealedValues]) : undefined;
    // On a terminal, the builder draws its own display, in which it would cut and wrap a sealed value.
    const output = this.#io.terminalSize && !redact ? STDERR : 'pipe';
    return runDocker(this.#io, command, ['pipe', quiet ? 'ignore' : output, output], redact);
  }
}

/** Only this builder sees the engine's images. It has the name of the Docker context. */
const findEngineBuilder = async (io: Io): Promise<string> =>
  (await queryDocker(io, ['context', 'inspect', '--format', '{{.Name}}']))?.trim() || 'default';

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
function runDocker(
  io: Io,
  { args, env, input }: BuildCommand,
  stdio: StdioOptions,
  redact?: TextRedactor,
): Promise<boolean> {
  const docker = spawn('docker', args, { cwd: io.cwd, env: { ...io.env, ...env }, stdio });
  docker.stdin?.on('error', () => undefined); // docker may exit without reading
  const source = Readable.from(input).once('error', () => docker.kill()); // or docker would build a partial context
  if (docker.stdin) source.pipe(docker.stdin);
  for (const output of [docker.stdout, docker.stderr]) {
    // A chunk may end within a value.
    if (output && redact) createInterface(output).on('line', (line) => io.err(`${redact(line)}\n`));
    else output?.on('data', (chunk: Buffer) => io.err(chunk));
  }
  return new Promise((resolve, reject) => {
    docker.once('error', (error) => reject(dockerMissingError(error)));
    docker.once('close', (code) => resolve(code === 0));
  });
}
