/** The fields of `GET /images/{name}/json` that identify an image. */
export interface ImageContent {
  Id: string;
  Created?: string;
  Os?: string;
  Architecture?: string;
  Variant?: string;
  RootFS?: { Layers?: string[] | null };
  Config?: Readonly<Record<string, unknown>> | null;
}

/** The fields that belong to the image itself. Engines add other fields, and differ in which empty fields they omit. */
const COMPARED_CONFIG_FIELDS = [
  ...['User', 'Env', 'Entrypoint', 'Cmd', 'WorkingDir', 'ExposedPorts', 'Volumes'],
  ...['Labels', 'StopSignal', 'Healthcheck', 'Shell', 'OnBuild'],
] as const;

/**
 * Compares the content as well as the id, because engines with the containerd image store give an image a different id
 * than other engines.
 */
export const isSameImage = (a: ImageContent, b: ImageContent): boolean =>
  a.Id === b.Id || (hasLayers(a) && serializeContent(a) === serializeContent(b));

const hasLayers = ({ RootFS }: ImageContent): boolean => (RootFS?.Layers ?? []).length > 0;

const serializeContent = ({ Created, Os, Architecture, Variant, RootFS, Config }: ImageContent): string =>
  JSON.stringify([
    Created,
    Os,
    Architecture,
    Variant ?? '',
    RootFS?.Layers,
    COMPARED_CONFIG_FIELDS.map((name) => omitIfEmpty(Config?.[name])),
  ]);

const omitIfEmpty = (value: unknown): unknown =>
  value === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0) ? undefined : value;
