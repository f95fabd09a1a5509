namespace Muster.Internal {
	using System.Collections.Generic;
	using System.Linq;

	/// <summary>The status claims that end with the session. The client sets them again in a new session.</summary>
	sealed class Claims {
		const ulong SessionTtlMs = 300000; // a claim that lasts longer belongs to the user, not to the session
		const long MinTtlMs = 10000;

		sealed class Kept {
			public Claim Claim;
			public long Until; // the expiry on the server's clock, or 0 for none
			public bool Lost;
		}

		readonly Dictionary<string, Kept> kept = new Dictionary<string, Kept>();
		readonly Session session;

		public Claims(Session session) { this.session = session; }

		/// <summary>Forgets the claim that a command replaces, so that restoring it cannot undo the command.</summary>
		public void Release(Message command) {
			if (command is Claim claim) kept.Remove(claim.Id);
			if (command is ClaimEnd end) kept.Remove(end.Id);
			if (command is Status status && status.State != "invisible") kept.Remove("manual");
		}

		/// <summary>Records a command that the server has accepted.</summary>
		public void Note(Message command) {
			Release(command);
			if (command is Claim claim) Hold(claim);
			if (!(command is Status status) || status.State == "invisible" || status.TtlMs == 0) return;
			var manual = Claim.FromJson(status.ToJson()); // a claim has every field of a status
			manual.Id = manual.Source = "manual";
			if (manual.State == "") manual.State = "online";
			Hold(manual);
		}

		void Hold(Claim claim) {
			if (claim.TtlMs > SessionTtlMs) return;
			var until = claim.TtlMs > 0 ? session.ServerTime + (long)claim.TtlMs : 0;
			kept[claim.Id] = new Kept { Claim = claim, Until = until };
		}

		public void Clear() => kept.Clear();

		/// <summary>Marks all claims as lost, because a new session may have begun without them.</summary>
		public void Lose() {
			foreach (var one in kept.Values) one.Lost = true;
		}

		/// <summary>Reconciles the tracked claims with the server's active claims.</summary>
		public void Reconcile(List<Claim> inForce) {
			foreach (var one in kept.Values.ToList()) {
				if (inForce.Any(c => c.Id == one.Claim.Id)) one.Lost = false; // perhaps another device has set it
				else if (!one.Lost) kept.Remove(one.Claim.Id); // it was ended elsewhere
			}
		}

		public void Restore(Link link) {
			foreach (var one in kept.Values.ToList()) Restore(link, one);
		}

		void Restore(Link link, Kept one) {
			var claim = one.Claim.Copy();
			if (!one.Lost || kept.Find(claim.Id) != one) return;
			var left = one.Until - session.ServerTime;
			if (one.Until != 0 && left < MinTtlMs) {
				kept.Remove(claim.Id);
				return;
			}
			claim.TtlMs = one.Until != 0 ? (ulong)left : 0;
			link.Call(claim, taken => one.Lost = false, error => {
				if (!error.Retryable) kept.Remove(claim.Id);
				session.RetryOrReport(link, error, () => Restore(link, one));
			});
		}
	}
}
