package wire

import "testing"

func TestLobbyCodeAsTyped(t *testing.T) {
	for typed, want := range map[string]string{
		"4F7K2M": "4F7K2M", " 4f7-k2m\n": "4F7K2M", "oO iI\u00a0–lL": "001111",
		"": "", "4F7K2": "", "4F7K2MM": "", "4FUK2M": "", "4F_K2M": "", "4FäK2": "",
	} {
		if code, ok := LobbyCode(typed); ok != (want != "") || ok && code != want {
			t.Errorf("%q is %q, %v", typed, code, ok)
		}
	}
}
