package session

import (
	"slices"

	pb "grovekeeper.example/grove/grovev1"
)

// logins tracks the credentials of a session. The cluster keeps accepted identities across connections.
type logins struct {
	credentials []*pb.Credential
	token       *pb.Credential
	// missing holds the credentials that the session has not logged in with yet.
	missing []*pb.Credential
	// pending counts the logins on this connection that have no answer. Other requests wait for them.
	pending int
}

func (l *logins) reset() {
	if l.missing = slices.Clone(l.credentials); l.token != nil {
		l.missing = append(l.missing, l.token)
	}
}

func (l *logins) remove(credential *pb.Credential) {
	l.missing = slices.DeleteFunc(l.missing, func(other *pb.Credential) bool { return other == credential })
}

// SetCredentials replaces the credentials other than the token, and makes the next connection log in with all of them. It
// requires that there is no connection.
func (s *Session) SetCredentials(credentials []*pb.Credential) {
	s.logins.credentials = credentials
	s.logins.reset()
}

// Token returns the argument of SetToken.
func (s *Session) Token() string { return string(s.logins.token.GetCredential()) }

// SetToken makes the session log in with a bearer token before it sends further requests.
func (s *Session) SetToken(token string) {
	if token == s.Token() {
		return
	}
	s.logins.remove(s.logins.token)
	s.logins.token = &pb.Credential{Scheme: "bearer", Credential: []byte(token)}
	s.logins.missing = append(s.logins.missing, s.logins.token)
	if s.link != nil && s.link.isStarted {
		s.logIn(s.logins.token)
		s.wake()
	}
}

// logIn sends a credential without a sequence number, which a replica without a leader accepts too.
func (s *Session) logIn(credential *pb.Credential) {
	s.logins.pending++
	s.sendControl(&pb.Request{Operation: &pb.Request_AddAuth{AddAuth: &pb.AddAuthRequest{Credential: credential}}}, func(answer *pb.Answer) {
		if answer.Code != 0 {
			s.link.failure = &Failure{answer.Code, answer.Message}
			return
		}
		s.logins.pending--
		if !s.link.isReadOnly {
			s.logins.remove(credential)
		}
		s.Watches.accessChanged(s.Watches.position)
		s.restoreIfLoggedIn()
	})
}

// sendControl sends a request ahead of the others, on this connection only.
func (s *Session) sendControl(request *pb.Request, done func(*pb.Answer)) {
	s.link.control = append(s.link.control, &Request{
		Session: s, Operation: encode(request), isControl: true,
		Done: func(answer *pb.Answer, err error) {
			if err != nil {
				answer = &pb.Answer{Code: pb.ErrorCode_ERROR_CODE_DATATOOLARGE, Message: err.Error()}
			}
			done(answer)
		},
	})
}

func (s *Session) restoreIfLoggedIn() {
	if s.logins.pending == 0 && !s.link.isRestoreSent {
		s.link.isRestoreSent = true
		s.Watches.restore()
	}
}
