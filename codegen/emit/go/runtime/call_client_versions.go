package runtime

import (
	"fmt"
	"slices"
	"time"
)

// callVersionChoice has the version in which a client sends. With calls.versions the client asks the server of each
// connection, and takes the newest version that both have.
type callVersionChoice struct {
	version  int // callNoVersion while the client asks, and if the two sides share none
	isAsking bool
	server   *callVersionRange
	// refusing is the server whose refusal has caused the question. Behind a proxy, another one may answer that.
	refusing *callVersionRange
	// startedBeforeQuestion counts the calls that had started when the client last asked.
	startedBeforeQuestion uint64
	isRepeatingQuestion   bool
}

type callVersionRange struct{ oldest, newest int }

const callNoVersion = -1

func (r *callVersionRange) has(version int) bool {
	return r != nil && version >= r.oldest && version <= r.newest
}

func (r callVersionRange) String() string {
	if r.oldest == r.newest {
		return fmt.Sprintf("version %d", r.newest)
	}
	return fmt.Sprintf("the versions %d to %d", r.oldest, r.newest)
}

// askForVersions holds all requests until the server has named its versions.
func (n *callConnection) askForVersions() {
	c := n.client
	if c.table.negotiation == nil || n.isAsking {
		return
	}
	n.version, n.isAsking = callNoVersion, true
	n.writeQuestion(c.newestOf(nil))
	if c.isDealer && !n.isRepeatingQuestion {
		n.isRepeatingQuestion = true
		go n.repeatQuestion()
	}
}

func (n *callConnection) writeQuestion(version int) {
	negotiation := n.client.table.negotiation
	n.startedBeforeQuestion = n.client.started
	n.writeOwn(negotiation.ask, callAssigned{version: version, id: negotiation.id})
}

// repeatQuestion asks again while calls wait, because libzmq may lose the question.
func (n *callConnection) repeatQuestion() {
	c := n.client
	for isAsking := true; isAsking; {
		select {
		case <-n.ctx.Done():
			return
		case <-time.After(callAskAgain):
		}
		c.Lock()
		isAsking = n.isAsking && n.isPresent()
		if isAsking && c.counts[callWaiting]+c.counts[callRefused] > 0 && !n.link.isFull() {
			n.writeQuestion(c.newestOf(nil))
		}
		n.isRepeatingQuestion = isAsking
		c.Unlock()
	}
}

// takeRange takes the versions that a server names, in answer to the question or to a frame that it does not know.
func (n *callConnection) takeRange(message any, version int) {
	c, negotiation := n.client, n.client.table.negotiation
	n.server = new(callVersionRange)
	n.server.oldest, n.server.newest = negotiation.rangeIn(message)
	id := negotiation.answer.idOf(message)
	if id == negotiation.id {
		n.chooseVersion()
		return
	}
	if version == n.version && !n.server.has(version) {
		n.refusing = n.server
		n.askForVersions()
	}
	call := n.calls[callKey{negotiation.match, id}]
	if call != nil && call.version == version {
		n.takeRefusal(call)
	}
	if n.areIDsShared || (call == nil && n.oneWaySent > 0) {
		problem := n.explain(fmt.Sprintf("the server does not know a message that was sent in version %d", version))
		c.noteDoubt(callProblem(CallPeerDropped, nil, "%s", problem))
	}
}

func (n *callConnection) chooseVersion() {
	if !n.isAsking {
		return
	}
	for _, version := range n.client.versions {
		if n.server.has(version) && (n.refusing.has(version) || !n.refusing.has(n.version)) {
			n.version = version
		}
	}
	n.refusing, n.isAsking = nil, false
	n.repeatRefused()
}

func (n *callConnection) noteFollowUp(call *callProgress) {
	if n.client.table.negotiation != nil && len(n.followUpIDs) < callFollowUpIDsMax {
		n.followUpIDs[call.id] = true
	}
}

func (n *callConnection) takeRefusal(call *callProgress) {
	c := n.client
	reason := n.explain(fmt.Sprintf("the server does not know the request in version %d", call.version))
	failure := callFailure{code: CallUnsupported, reason: reason}
	switch {
	case n.areIDsShared || n.followUpIDs[call.id] || len(n.followUpIDs) == callFollowUpIDsMax:
		// The refused frame may be another one with this id, so the handler may have run.
		c.giveUp(call, failure)
	case call.state == callSent && c.isDealer && !call.isRepeated && !n.server.has(call.version):
		c.move(call, callRefused)
		n.repeatRefused()
	default:
		c.finish(call, nil, failure.refused(call.ask.name))
	}
}

// repeatRefused gives the refused calls their old places among the waiting ones, once a version is chosen.
func (n *callConnection) repeatRefused() {
	c := n.client
	if n.isAsking || c.counts[callRefused] == 0 {
		return
	}
	for _, call := range slices.Backward(n.callsInOrder()) {
		if call.state == callRefused {
			n.releaseID(call)
			c.move(call, callWaiting)
			call.isRepeated = true
			c.enqueue(call, c.queueOf(call))
			c.recallFor(call)
		}
	}
}

// explain adds the versions of both sides to a problem.
func (n *callConnection) explain(problem string) string {
	if n.server == nil {
		return problem
	}
	own := callVersionRange{n.client.versions[0], n.client.newestOf(nil)}
	return fmt.Sprintf("%s (the client has %v, and the server %v)", problem, own, *n.server)
}

// hintAtSilence is for a server without calls.versions, which can only close or stay silent at a version that it lacks.
func (c *callClient) hintAtSilence() string {
	if c.table.negotiation != nil || c.versions[0] == c.table.versions[0] {
		return ""
	}
	return fmt.Sprintf("; requests have version %d, so if the server is older, set the option Version", c.versions[0])
}

const callAskAgain = time.Second

// callFollowUpIDsMax limits the ids that a client remembers. After that it trusts no refusal of a version.
const callFollowUpIDsMax = 10_000
