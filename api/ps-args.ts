/**
 * Options of `ps` that show no more than command lines. Whole option strings are listed, since the meaning of a letter
 * depends on the others: "e" selects every process in "-ef", and prints the environment in "-aex".
 */
const SAFE_PS_OPTIONS = /^(|-ef?|-?[auxw]+)$/;

/**
 * Whether a `docker top` request may show the environment of a container's processes, which contains any secrets that
 * an entrypoint has exported.
 */
export const canShowEnvironment = (query: URLSearchParams): boolean =>
  query.getAll('ps_args').some((options) => !SAFE_PS_OPTIONS.test(options));
