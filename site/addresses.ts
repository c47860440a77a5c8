export interface Addresses {
  /** The site's URL. It ends with a slash, as its path `base` does. */
  site: string | undefined;
  base: string;
  repository: string | undefined;
  commit: string;
}

/** Returns where the site is served and where its sources can be read. Either may be unknown. */
export function addressesOf({
  SITE_URL,
  GITHUB_SERVER_URL,
  GITHUB_REPOSITORY,
  GITHUB_SHA,
}: NodeJS.ProcessEnv): Addresses {
  if (SITE_URL && !(/^https?:\/\/[^?#]+$/.test(SITE_URL) && URL.canParse(SITE_URL))) {
    throw new Error(`SITE_URL is "${SITE_URL}": set it to an address such as https://example.com/manual/`);
  }
  const site = SITE_URL ? new URL(SITE_URL.replace(/\/*$/, '/')) : undefined;
  return {
    site: site?.href,
    base: site?.pathname ?? '/',
    repository: GITHUB_SERVER_URL && GITHUB_REPOSITORY ? `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}` : undefined,
    commit: GITHUB_SHA || 'HEAD',
  };
}
