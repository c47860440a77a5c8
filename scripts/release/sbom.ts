/** The SBOM of a release, in CycloneDX. `npm sbom` cannot tell the bundled packages from the tools of development. */
import { computeSha256, type NodejsArchive } from '../../cli/hosts/runtime/archives.js';

export interface BundledPackage {
  name: string;
  version: string;
  license: string;
}

export function buildSbom(
  version: string,
  packages: readonly BundledPackage[],
  runtimes: readonly NodejsArchive[],
): string {
  const all = [...packages.map(library), ...runtimes.map(runtime)];
  const content = {
    metadata: { component: { type: 'application', name: 'swarm-ts', version } },
    components: [...new Map(all.map((component) => [component.purl, component])).values()],
  };
  const head = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    serialNumber: `urn:uuid:${deriveUuid(content)}`,
    version: 1,
  };
  return `${JSON.stringify({ ...head, ...content }, undefined, 2)}\n`;
}

const library = ({ name, version, license }: BundledPackage) => ({
  type: 'library',
  name,
  version,
  purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
  licenses: [{ expression: license }],
});

const runtime = ({ version }: NodejsArchive) => ({
  type: 'platform',
  name: 'node',
  version,
  description: 'Only in the archives for a platform',
  licenses: [{ expression: 'MIT' }],
  purl: `pkg:generic/node@${version}`,
  cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
});

/** Of version 8 (RFC 9562), since a random one would differ between two builds. */
const deriveUuid = (content: object): string =>
  computeSha256(Buffer.from(JSON.stringify(content))).replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
