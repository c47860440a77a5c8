import { FakeProvider } from '../../dns/testing/fake-provider.js';
import type { AuthoritativeResolver, NameServerAnswer } from '../dns/name-servers.js';

/** All zones, at one provider with the name servers ns1 and ns2. The authority asks ns2. */
export class FakeZones implements AuthoritativeResolver {
  readonly provider = new FakeProvider();
  /** The CNAME records. */
  readonly aliases = new Map<string, string>();
  /** ns2 has no TXT record. */
  lags = false;
  answersLeader = true;
  questions = 0;

  queryAll(name: string): Promise<NameServerAnswer[]> {
    this.questions++;
    const told = { alias: this.aliases.get(name), texts: this.provider.at(name) };
    const both = [
      { server: 'ns1', ...told },
      { server: 'ns2', ...told, ...(this.lags && { texts: [] }) },
    ];
    return Promise.resolve(this.answersLeader ? both : []);
  }
  guessAlias(name: string): Promise<string | undefined> {
    return Promise.resolve(this.aliases.get(name));
  }
  /** Returns the texts that the authority finds. */
  resolve(name: string): string[] {
    return this.lags ? [] : this.provider.at(this.aliases.get(name) ?? name);
  }
}
