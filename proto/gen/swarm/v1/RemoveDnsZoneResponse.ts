// Original file: proto/dns.proto


export interface RemoveDnsZoneResponseInput {
}

export interface RemoveDnsZoneResponse {
}
