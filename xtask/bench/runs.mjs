// The runs that the page is measured with. They go in as a file, as a visitor would open them; the page
// puts them into its address.

/** A commit among so many participants. */
export const commit = (participants) => ({ coordinator: 1, protocol: '2pc', participants });

/** A fault-free run of each family, with eight participants. */
export const FAMILIES = {
  '2PC': commit(8),
  '3PC': { ...commit(8), protocol: '3pc' },
  'Paxos Commit': { ...commit(8), protocol: 'paxos-commit' },
  'a saga': { ...commit(8), protocol: 'saga-orchestrated' },
};

/** Blocked runs with five participants. */
export const BLOCKED = {
  '2PC': { ...commit(5), interventions: [{ when: { 'before-write': { process: 'C', nth: 1 } }, what: { crash: 'C' } }] },
  'Paxos Commit': {
    ...commit(5),
    protocol: 'paxos-commit',
    interventions: ['L', 'a2'].map((crash) => ({ when: { tick: 38 }, what: { crash } })),
  },
};

/** More than 10,000 events: everybody is in doubt for a long time, and asks again and again. */
export const LONG = {
  coordinator: 1,
  protocol: '2pc',
  participants: 64,
  environment: {
    latency: { constant: 10 },
    'force-ticks': 4,
    'work-ticks': 2,
    'timeout-ticks': 60,
    'patience-ticks': 25_000,
  },
  interventions: [{ when: { 'before-write': { process: 'C', nth: 1 } }, what: { crash: 'C' } }],
};
